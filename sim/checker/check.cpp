// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/check.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/search/first_failure.hpp"
#include "sim/checker/search/log_order.hpp"
#include "sim/checker/search/partition.hpp"

#include <algorithm>
#include <utility>

namespace atomix::checker {
namespace {

// Returns a text such as "the register holds 0, 1 or 2". It prints the common prefix once, and
// never splits a value.
std::string states_text(const model& m, const std::vector<value>& states) {
  std::vector<std::string> texts(states.size());
  std::transform(states.begin(), states.end(), texts.begin(), [&m](const value& state) {
    return m.show(state);
  });
  std::sort(texts.begin(), texts.end());
  std::size_t common = texts.front().rfind(' ', texts.front().find_first_of("\"[({#")) + 1;
  for (const std::string& text : texts) {
    while (!text.starts_with(texts.front().substr(0, common)))
      common = texts.front().rfind(' ', common - 2) + 1;
  }
  std::string all = texts.front();
  for (std::size_t i = 1; i < texts.size(); ++i)
    append(all, i + 1 == texts.size() ? " or " : ", ", texts[i].substr(common));
  return all;
}

// The fallback explanation for failures that no precheck explains. It lists only the states that
// the search visited.
std::string general_sentence(
    const model& m, const operation& failing, const first_failure& f, const part_report& report) {
  if (!f.proven) {
    return cat(
        "No order explains all results. The search for the first impossible one reached its limit: "
        "it may "
        "be "
        "the ",
        describe(failing),
        ", or a later one.");
  }
  // `describe` leaves out a result that may only confirm the call, but a machine may judge it.
  const bool hides_result = failing.known == certainty::ok && !failing.argument.is_nil()
                            && (failing.result.is_nil() || failing.result == failing.argument);
  const std::string result =
      hides_result && m.has_sessions() ? " with its result " + brief(failing.result) : "";
  std::string text = cat("The ", describe(failing), " cannot be explained", result);
  if (f.states.empty()) return text + " together with what returned before it.";
  const bool some_are_used =
      std::ranges::find_first_of(report.concurrent, report.order) != report.concurrent.end();
  append(text, ": after all that returned before it, ", states_text(m, f.states));
  if (report.concurrent.empty()) return text + ".";
  return text
         + (some_are_used
                ? ", and the calls open then are needed for earlier results or do not help."
                : ", and no call that was open then helps.");
}

std::vector<std::size_t> open_with(const part& p, std::size_t failing) {
  const operation& op = p.whole->operations[failing];
  std::vector<std::size_t> open;
  for (const std::size_t n : p.numbers) {
    const operation& other = p.whole->operations[n];
    if (n != failing && other.call < op.ret && other.ret > op.call) open.push_back(n);
  }
  return open;
}

// Returns the value that the operation read; null if it did not read a single written value.
const value* value_seen_by(const operation& op) {
  const bool refused = op.f == "cas" && op.result == value{false};
  if (op.known != certainty::ok || op.f == "txn" || refused) return nullptr;
  const auto* pair = op.f == "cas" ? op.argument.items() : nullptr;
  return pair == nullptr ? &op.result : pair->data();
}

bool tried_to_write(const operation& op, const value& v) {
  const bool writes =
      op.f == "write" || op.f == "cas" || op.f == "put" || op.f == "enqueue" || op.f == "add";
  const auto* items = op.argument.items();
  return writes
         && (op.argument == v
             || (op.f != "add" && items != nullptr && !items->empty() && items->back() == v));
}

void leave_out(part_report& report, const history& h, const operation& failed) {
  report.named.push_back(h.number_of(failed));
  report.explanation.pop_back();
  append(report.explanation, "; the ", describe(failed), " does not count.");
}

// Mentions a failed release by the lock holder that the explanation names.
void mention_failed_release(part_report& report, const history& h) {
  const operation& failing = h.operations[*report.failing];
  if (report.named.empty() || (failing.f != "acquire" && failing.f != "run")) return;
  const operation& holder = h.operations[report.named.front()];
  const std::string_view release = failing.f == "run" ? "resign" : "release";
  const auto found = std::find_if(h.operations.begin(), h.operations.end(), [&](const auto& op) {
    return op.known == certainty::failed && op.f == release && op.process == holder.process
           && op.key == failing.key && op.call > holder.ret && op.call < failing.ret;
  });
  if (found != h.operations.end()) leave_out(report, h, *found);
}

// Mentions a failed call that a reader of the history could mistake for the cause of the result.
void mention_failed(part_report& report, const history& h, const std::optional<value>& unknown) {
  const operation& failing = h.operations[*report.failing];
  const value* seen = unknown ? &*unknown : value_seen_by(failing);
  if (seen == nullptr || seen->is_nil()) return;
  const operation* last = nullptr;
  for (const operation& op : h.operations) {
    const bool tried = op.known == certainty::failed && op.key == failing.key
                       && op.call < failing.ret && (op.f != "add" || unknown)
                       && tried_to_write(op, *seen);
    // A failed compare-and-set may be legitimate, so other failed calls are preferred.
    if (tried && (last == nullptr || op.f != "cas" || last->f == "cas")) last = &op;
  }
  if (last != nullptr) leave_out(report, h, *last);
}

void note_finding(part_report& report, const part& p, counterexample found) {
  report.failing = found.number;
  report.concurrent = open_with(p, found.number);
  report.explanation = std::move(found.sentence);
  report.named = std::move(found.others);
  mention_failed(report, *p.whole, found.unknown);
  mention_failed_release(report, *p.whole);
}

void note_finding(part_report& report, const model& m, const part& p, first_failure found) {
  report.failing = found.number;
  report.concurrent = open_with(p, found.number);
  report.order = std::move(found.order);
  report.explanation = general_sentence(m, p.whole->operations[found.number], found, report);
  mention_failed(report, *p.whole, std::nullopt);
}

part_report check_part(model& m, const part& p, const search_limits& limits) {
  part_report report;
  report.key = p.key;
  report.operations = p.size();
  if (auto found = m.screen(p)) {
    report.answer = verdict::invalid;
    note_finding(report, p, *std::move(found));
  } else if (auto decided = m.decide(p)) {
    report.answer = decided->possible ? verdict::valid : verdict::invalid;
    report.order = std::move(decided->order);
    if (decided->why_not) {
      note_finding(report, p, *std::move(decided->why_not));
    } else if (!decided->possible) {
      note_finding(report, m, p, find_first_failure(m, p, 0, limits));
    }
  } else if (const auto logged = order_of_log(m, p)) {
    report.answer = verdict::valid;
    for (const std::size_t i : *logged)
      report.order.push_back(p.numbers[i]);
  } else {
    const search_outcome outcome = search(m, p, limits);
    report.answer = outcome.answer;
    report.configurations = outcome.configurations;
    if (outcome.answer == verdict::invalid) {
      note_finding(report, m, p, find_first_failure(m, p, outcome.reached, limits));
    } else {
      for (const std::size_t i : outcome.order)
        report.order.push_back(p.numbers[i]);
    }
  }
  return report;
}

}  // namespace

const part_report* check_report::first(verdict wanted) const {
  for (const part_report& p : parts)
    if (p.answer == wanted) return &p;
  return nullptr;
}

std::string check_report::explanation() const {
  const part_report* bad = first(verdict::invalid);
  return bad == nullptr ? std::string{} : bad->explanation;
}

absl::StatusOr<check_report> check(const history& h, model& m, const search_limits& limits) {
  m.adopt(h);
  auto parts = partition(h, m);
  if (!parts.ok()) return parts.status();
  check_report report;
  search_limits rest = limits;
  for (const part& p : *parts) {
    report.parts.push_back(check_part(m, p, rest));
    const part_report& last = report.parts.back();
    report.configurations += last.configurations;
    rest.configurations -= std::min(rest.configurations, last.configurations);
    if (last.answer == verdict::invalid) report.answer = verdict::invalid;
    if (last.answer == verdict::unknown && report.answer == verdict::valid)
      report.answer = verdict::unknown;
  }
  return report;
}

}  // namespace atomix::checker

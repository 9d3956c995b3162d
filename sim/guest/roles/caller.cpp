// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/caller.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/guest/roles/json_line.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::guest {

struct caller::shared_workload {
  std::unique_ptr<workload> calls;
  std::uint64_t changes = 0;  // the calls that write
  bool has_changed = false;   // one of them has succeeded
  std::uint64_t unsent = 0;   // planned calls whose node was down, or waited for an answer
  std::optional<std::uint64_t> changes_before_last_calls;
  std::map<std::size_t, std::uint64_t> last_calls;  // that have succeeded, by node
};

namespace {

// Calls have only null, integers, plain words, lists and maps.
// NOLINTNEXTLINE(misc-no-recursion)
std::string json_of(const value& v) {
  std::vector<std::string> parts;
  if (const auto* items = v.items()) {
    for (const value& item : *items)
      parts.push_back(json_of(item));
    return "[" + absl::StrJoin(parts, ", ") + "]";
  }
  const auto* const map = v.as<checker::dictionary>();
  if (map == nullptr) return v.is_nil() ? "null" : checker::to_text(v);
  for (const auto& [name, content] : map->entries)
    parts.push_back(absl::StrCat("\"", checker::plain_text_of(name), "\": ", json_of(content)));
  return "{" + absl::StrJoin(parts, ", ") + "}";
}

bool is_change(const guest_call& call) {
  if (call.f != "txn") return call.f != "read" && call.f != "dequeue" && call.f != "release";
  return std::ranges::any_of(*call.argument.items(), [](const value& step) {
    return step.items()->front() != value{"r"};
  });
}

constexpr std::chrono::milliseconds longest_wait{100};

}  // namespace

caller::caller(context& node, const role_settings& role, const sim::guest_link& link)
    : node_(node),
      role_(role),
      link_(link),
      all_(link.stage.shared<std::map<std::string, shared_workload>>()[role.options.calls]) {
  if (all_.calls == nullptr) all_.calls = workload::make(role.options.calls, role.options.keys);
  all_.calls->add_node(link.node);
}

std::string caller::object_of(const guest_call& call) const {
  return call.key.empty() ? role_.options.calls : role_.options.calls + "/" + call.key;
}

// The last calls begin when all nodes have ended their others.
std::optional<guest_call> caller::due_call() {
  sim::guest_stage& stage = link_.stage;
  const sim::sim_time now = link_.parts.world.now();
  std::deque<sim::planned_call>& planned = stage.calls_of(link_.node);
  if (stage.calm_since()) {
    all_.unsent += planned.size();
    planned.clear();
    stage.reach(link_.node, sim::guest_phase::has_called);
    if (now < not_before_ || !stage.have_all_reached(sim::guest_phase::has_called))
      return std::nullopt;
    std::optional<guest_call> last = all_.calls->last_call(link_.node);
    if (!last) settle();
    return last;
  }
  if (!ready_since_) ready_since_ = now;
  for (; !planned.empty() && planned.front().at < *ready_since_; planned.pop_front())
    ++all_.unsent;
  if (planned.empty() || planned.front().at > now) return std::nullopt;
  prng rng{planned.front().word};
  planned.pop_front();
  return all_.calls->draw(rng, link_.node);
}

// A shrunk scenario may plan hardly any call. It must pass once its bug is fixed.
void caller::settle() {
  constexpr std::uint64_t enough_calls = 3;
  link_.stage.reach(link_.node, sim::guest_phase::recovered);
  if (all_.changes + all_.unsent >= enough_calls && !all_.has_changed) {
    link_.parts.system.on_doubt(
        absl::StrCat(
            "no call that writes has succeeded in a run of the workload ",
            role_.options.calls,
            ", so its reads prove nothing. The trace shows the output of the guests"));
  }
  if (const std::optional<std::string> why = all_.calls->doubt()) link_.parts.system.on_doubt(*why);
}

std::optional<std::string> caller::next_line() {
  const std::optional<guest_call> call = open_ ? std::nullopt : due_call();
  if (!call) return std::nullopt;
  const std::string key = call->key.empty() ? "" : absl::StrCat(R"("key": ")", call->key, "\", ");
  std::string line =
      absl::StrCat(R"({"f": ")", call->f, "\", ", key, "\"value\": ", json_of(call->argument), "}");
  open_.emplace(
      open_call{
          *call,
          line,
          node_.call(object_of(*call), call->f, call->argument),
          link_.parts.world.now(),
          link_.stage.calm_since().has_value()});
  all_.changes += is_change(*call) ? 1U : 0U;
  if (call->f == "cas") ++counts_[sent_cas];
  last_turn_ = node_.now();
  return line + "\n";
}

std::chrono::nanoseconds caller::time_to_wait() const {
  if (open_)
    return std::min<std::chrono::nanoseconds>(longest_wait, role_.options.timeout - open_->waited);
  const std::deque<sim::planned_call>& planned = link_.stage.calls_of(link_.node);
  if (planned.empty() || link_.stage.calm_since()) return longest_wait;
  return std::chrono::nanoseconds{
      planned.front().at - std::min(planned.front().at, link_.parts.world.now())};
}

bool caller::has_timed_out() {
  const std::chrono::nanoseconds passed = node_.now() - last_turn_;
  last_turn_ += passed;
  return open_
         && (open_->waited += std::min<std::chrono::nanoseconds>(passed, longest_wait))
                >= role_.options.timeout;
}

absl::Status caller::on_answer(const std::string& line) {
  const std::string said = checker::brief_text(line);
  if (!open_) {
    return absl::InvalidArgumentError(
        "answers although it has no call: " + said
        + ". Only answers may begin with { on the standard output.");
  }
  open_call ended = *std::exchange(open_, std::nullopt);
  const value whole = object_in(line);
  const value type = field_of(whole, "type");
  not_before_ = link_.parts.world.now() + std::chrono::nanoseconds{longest_wait}.count();
  absl::Status fits = absl::OkStatus();
  if (type == value{"ok"}) {
    fits = on_ok(ended, field_of(whole, "value"));
  } else if (type == value{"fail"}) {
    ended.record.failed();
    all_.calls->on_fail(link_.node, ended.call);
  } else if (type != value{"info"}) {
    fits = absl::InvalidArgumentError(
        R"(An answer is one line of JSON, whose "type" is "ok", "fail" or "info".)");
  }
  if (!absl::IsInvalidArgument(fits)) return fits;
  return absl::InvalidArgumentError(
      absl::StrCat(
          "answers ", said, " to ", checker::brief_text(ended.line), ". ", fits.message()));
}

absl::Status caller::on_ok(open_call& ended, const value& told) {
  const answer result = all_.calls->on_ok(link_.node, ended.call, told);
  if (!result.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("Its \"value\" must be ", result.status().message(), "."));
  }
  *result ? ended.record.returned(**result) : ended.record.failed();
  if (*result && *result != value{false} && is_change(ended.call)) all_.has_changed = true;
  if (ended.call.f == "cas") ++counts_[answered_cas];
  // A node that finds that it holds no lock has lost it, or never had it.
  if (!*result && ended.call.f == "release") add_possible(ended.call);
  absl::Status last =
      ended.is_last ? all_.calls->on_last_result(link_.node, *result) : absl::OkStatus();
  lack_ = absl::IsUnavailable(last) ? std::string{last.message()} : "";
  if (absl::IsUnavailable(last)) return absl::OkStatus();
  if (*result) not_before_ = 0;
  if (*result && ended.is_last) note_progress();
  return last;
}

// A correct system needs at most one last call for each change, and a few for each key.
void caller::note_progress() {
  if (!all_.changes_before_last_calls) all_.changes_before_last_calls = all_.changes;
  if (++all_.last_calls[link_.node] <= *all_.changes_before_last_calls + 3 * role_.options.keys)
    link_.stage.note_progress(link_.node, link_.parts.world.now());
}

void caller::on_end() {
  open_.reset();
  add_possible(all_.calls->on_end(link_.node));
}

void caller::add_possible(const std::optional<guest_call>& call) {
  if (call) {
    static_cast<void>(
        link_.parts.system.begin_call(node_.name(), object_of(*call), call->f, call->argument));
  }
}

}  // namespace atomix::guest

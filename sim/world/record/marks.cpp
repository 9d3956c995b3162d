// SPDX-License-Identifier: Apache-2.0
#include "sim/world/record/marks.hpp"

#include "sim/checker/history/cat.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {

namespace {

void mark_anomaly(
    const checker::anomaly& found,
    std::span<const std::size_t> numbers,
    std::vector<call_bar>& calls) {
  const std::vector<checker::named_call>& named = found.calls;
  const auto bar_of = [&](const checker::named_call& c) -> call_bar& {
    return calls[numbers[c.number]];
  };
  const auto is_marked = [&](const checker::named_call& c) {
    return bar_of(c).impossible || !bar_of(c).label.empty();
  };
  if (std::ranges::any_of(named, is_marked)) return;
  for (std::size_t i = 0; i < named.size(); ++i) {
    call_bar& bar = bar_of(named[i]);
    bar.label = named[i].label;
    if (named[i].edge.empty()) continue;
    call_bar& next = bar_of(named[(i + 1) % named.size()]);
    bar.impossible = next.impossible = true;
    next.proof = numbers[named[i].number];
    next.edge = named[i].edge;
    next.why = named[i].sentence;
  }
  call_bar& blamed = bar_of(named.front());
  if (std::exchange(blamed.impossible, true)) return;
  blamed.why = found.sentences.front();
  if (named.size() > 1 && bar_of(named[1]).op.ret < blamed.op.call)
    blamed.proof = numbers[named[1].number];
}

// A step is a list of the operation, the key and the value.
bool is_step(const checker::value& step) {
  return step.items() != nullptr && step.items()->size() == 3;
}

bool is_acknowledged_transaction(const call_bar& call) {
  const std::vector<checker::value>* const steps = call.op.result.items();
  return call.is_ok() && call.op.f == "txn" && steps != nullptr
         && std::ranges::all_of(*steps, is_step);
}

bool writes_what_is_lost(const call_bar& call, const checker::value& read_step) {
  const std::vector<checker::value>& read = *read_step.items();
  return is_acknowledged_transaction(call)
         && std::ranges::any_of(*call.op.result.items(), [&read](const checker::value& step) {
              const std::vector<checker::value>& parts = *step.items();
              return parts[0] != read[0] && parts[1] == read[1] && has_lost(read[2], parts[2]);
            });
}

}  // namespace

// A call has one mark, and a cycle shows the most.
void mark_anomalies(
    const std::vector<checker::anomaly>& all,
    std::span<const std::size_t> numbers,
    std::vector<call_bar>& calls) {
  for (const bool cycles : {true, false}) {
    for (const checker::anomaly& found : all)
      if (found.calls.front().edge.empty() != cycles) mark_anomaly(found, numbers, calls);
  }
}

bool has_lost(const checker::value& read, const checker::value& written) {
  return read.is_nil()
         || (read.items() != nullptr && !std::ranges::contains(*read.items(), written));
}

void mark_lost_write(run_record& record) {
  if (record.findings.empty()) return;
  const reported_violation& found = record.findings.front();
  if (found.check != write_survival_check && found.check != append_survival_check) return;
  // The violation has ended the run, so the read is the node's last answer.
  const auto last = std::ranges::find_last_if(record.calls, [&found](const call_bar& each) {
    return each.caller == found.where && is_acknowledged_transaction(each);
  });
  if (last.empty()) return;
  call_bar& read = last.front();
  for (const checker::value& step : *read.op.result.items()) {
    const auto write = std::ranges::find_if(record.calls, [&](const call_bar& each) {
      return each.object() == read.object() && writes_what_is_lost(each, step);
    });
    if (write == record.calls.end()) continue;
    read.impossible = true;
    read.why = found.sentence.substr(0, found.sentence.find('\n'));
    read.proof = static_cast<std::size_t>(write - record.calls.begin());
    return;
  }
}

std::string text_of_anomaly(const checker::anomaly& found, const char* indent) {
  std::string text = found.name;
  if (found.count > 1) checker::append(text, " (the first of ", found.count, ")");
  for (const std::string& sentence : found.sentences)
    text += (&sentence == found.sentences.data() ? ": " : checker::cat("\n", indent)) + sentence;
  return text;
}

void leave_out_calls(run_record& record, sim_time until, const char* where) {
  constexpr std::size_t calls_shown = 30'000;
  if (record.calls.size() <= calls_shown) return;
  std::vector<sim_time> starts;
  for (const call_bar& c : record.calls)
    if (c.began() <= until) starts.push_back(c.began());
  std::ranges::sort(starts);
  const auto leave_out = [&](const char* which, std::size_t count) {
    if (count == 0) return;
    record.left_out.push_back(checker::cat(which, count, " calls (they are in ", where, ")"));
  };
  if (starts.size() > calls_shown) record.calls_shown_from = starts[starts.size() - calls_shown];
  record.calls_shown_until = until;
  const auto first = std::ranges::lower_bound(starts, record.calls_shown_from);
  leave_out("the first ", static_cast<std::size_t>(first - starts.begin()));
  leave_out("the last ", record.calls.size() - starts.size());
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/run/check_calls.hpp"

#include "sim/checker/check.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/formats/event_pairing.hpp"
#include "sim/checker/self_described.hpp"
#include "sim/report/history.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/str_cat.h>

#include <cstdint>
#include <utility>

namespace atomix::sim {
namespace {

checker::event_kind kind_of(const history_line& line, const call_bar& call) {
  if (!line.completion) return checker::event_kind::invoke;
  if (call.outcome == call_outcome::ok) return checker::event_kind::ok;
  if (call.outcome == call_outcome::fail) return checker::event_kind::fail;
  return checker::event_kind::info;
}

checker::event event_of(const history_line& line, const call_bar& call) {
  checker::event e;
  e.kind = kind_of(line, call);
  e.process = static_cast<std::int64_t>(call.process);
  e.f = call.f;
  auto content = checker::parse_value(value_of(line, call));
  ATOMIX_CHECK(content.ok(), "what a call was told can be read");
  e.content = *std::move(content);
  e.time_ns = static_cast<std::int64_t>(line.at);
  if (line.completion) {
    e.index = call.log_index;
    e.with_reason = !call.error.empty();
  } else {
    e.key = call.resource;
    e.model = call.model;
  }
  return e;
}

}  // namespace

recorded_history history_of(const run_record& record) {
  recorded_history found;
  checker::event_pairing pairing;
  for (const history_line& line : history_lines(record)) {
    const absl::Status added = pairing.add(event_of(line, record.calls[line.call]));
    ATOMIX_CHECK(added.ok(), "a process has one call at a time");
    if (!line.completion) found.calls.push_back(line.call);
  }
  found.history = pairing.take();
  found.history.source = "history.edn";
  return found;
}

std::string checked_calls::to_string() const {
  const char* const verdict = answer == checker::verdict::valid     ? "linearizable"
                              : answer == checker::verdict::invalid ? "not linearizable"
                                                                    : "too large to decide";
  const char* const of = objects == 1 ? " object" : " objects";
  return absl::StrCat(verdict, ", ", calls, " calls of ", objects, of);
}

checked_calls check_calls(run_record& record, const checker::search_limits& limits) {
  const recorded_history whole = history_of(record);
  checked_calls outcome;
  for (const checker::modelled_part& part : checker::split_by_model(whole.history)) {
    const auto model = checker::make_model(part.model);
    ATOMIX_CHECK(model.ok(), "the models of a run are there");
    const auto report = checker::check(part.operations, **model, limits);
    ATOMIX_CHECK(report.ok(), "the model of a call knows it");
    outcome.objects += report->parts.size();
    outcome.calls += part.numbers.size();
    if (report->answer == checker::verdict::invalid || outcome.answer == checker::verdict::valid)
      outcome.answer = report->answer;
    for (const checker::part_report& p : report->parts) {
      if (!p.failing) continue;
      call_bar& bar = record.calls[whole.calls[part.numbers[*p.failing]]];
      bar.impossible = true;
      bar.order.reset();
      bar.why = p.explanation;
    }
  }
  return outcome;
}

}  // namespace atomix::sim

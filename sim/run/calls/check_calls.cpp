// SPDX-License-Identifier: Apache-2.0
#include "sim/run/calls/check_calls.hpp"

#include "sim/checker/check.hpp"
#include "sim/checker/self_described.hpp"
#include "sim/report/history.hpp"

#include "raft/base/check.hpp"

namespace atomix::sim {

recorded_history history_of(const std::vector<call_bar>& calls) {
  recorded_history found;
  checker::recorder in_order;
  std::vector<std::size_t> numbers(calls.size());
  for (const history_line& line : history_lines(calls)) {
    const checker::operation& op = calls[line.call].op;
    if (!line.completion) {
      numbers[line.call] = in_order.begin(op);
      found.calls.push_back(line.call);
    } else if (op.known != checker::certainty::unknown) {
      in_order.end(numbers[line.call], op.known, op.result);
    }
  }
  found.history = in_order.take();
  found.history.source = "history.edn";
  return found;
}

checked_calls check_calls(std::vector<call_bar>& calls, const checker::search_limits& limits) {
  const recorded_history whole = history_of(calls);
  checked_calls outcome;
  for (const checker::modelled_part& part : checker::split_by_model(whole.history)) {
    const auto model = checker::make_model(part.model);
    ATOMIX_CHECK(model.ok(), "the models of a run are there");
    const auto report = checker::check(part.operations, **model, limits);
    ATOMIX_CHECK(report.ok(), "the model of a call knows it");
    outcome.add({report->answer, report->parts.size(), part.numbers.size()});
    for (const checker::part_report& p : report->parts) {
      if (!p.failing) continue;
      call_bar& bar = calls[whole.calls[part.numbers[*p.failing]]];
      bar.impossible = true;
      bar.order.reset();
      bar.why = p.explanation;
    }
  }
  return outcome;
}

}  // namespace atomix::sim

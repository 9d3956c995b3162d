// SPDX-License-Identifier: Apache-2.0
#include "sim/report/history_record.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <algorithm>
#include <map>
#include <queue>

namespace atomix::sim {
namespace {

using checker::operation;

constexpr std::size_t own_lanes_max = 24;
constexpr std::size_t lanes_max = 200;

/// Gives the events of a history their moments, from 0 on.
class history_clock {
 public:
  explicit history_clock(const checker::history& h) {
    constexpr std::int64_t hour = 3'600 * static_cast<std::int64_t>(second);
    const auto& all = h.operations;
    const auto is_timed = [](const operation& op) {
      return op.call_time_ns >= 0
             && (op.ret == operation::never || op.return_time_ns >= op.call_time_ns);
    };
    has_times_ = !all.empty() && std::ranges::all_of(all, is_timed);
    if (has_times_) zero_ = std::ranges::min(all, {}, &operation::call_time_ns).call_time_ns;
    if (zero_ < hour) zero_ = 0;  // these are no times of day
  }

  [[nodiscard]] bool has_times() const { return has_times_; }
  [[nodiscard]] sim_time at(std::int64_t time_ns, std::size_t position) const {
    return has_times_ ? static_cast<sim_time>(std::max(time_ns, zero_) - zero_)
                      : position * millisecond;
  }

 private:
  bool has_times_ = false;
  std::int64_t zero_ = 0;
};

// Returns the name of each process's lane.
std::map<checker::value, std::string> lanes_of(const checker::history& h, run_record& record) {
  std::map<checker::value, std::size_t> ends;  // the last position of each process
  for (const operation& op : h.operations)
    ends[op.process] = op.ret == operation::never ? op.call : op.ret;
  std::map<checker::value, std::string> names;
  if (ends.size() <= own_lanes_max) {
    for (const auto& [process, end] : ends) {
      names[process] = process.is_nil()
                           ? "calls"
                           : "process " + checker::brief_text(checker::plain_text_of(process));
      record.lanes.push_back({names[process], false});
    }
    return names;
  }
  using lane_end = std::pair<std::size_t, std::size_t>;
  std::priority_queue<lane_end, std::vector<lane_end>, std::greater<>> lanes;
  for (const operation& op : h.operations) {
    if (names.contains(op.process)) continue;
    std::size_t lane = record.lanes.size();
    if (lane == lanes_max || (lane != 0 && lanes.top().first < op.call)) {
      lane = lanes.top().second;
      lanes.pop();
    } else {
      record.lanes.push_back({checker::cat("thread ", lane), false});
    }
    lanes.emplace(ends[op.process], lane);
    names[op.process] = record.lanes[lane].name;
  }
  return names;
}

// Whether the nemesis' event `f` ends a fault that began with `begun`.
bool ends_fault(std::string_view f, std::string_view begun) {
  if (f == "start" || f == "restart")
    return begun == "kill" || begun == "crash" || (begun == "stop" && f == "start");
  if (f == "resume") return begun == "pause";
  if (f == "stop") return begun == "start" || begun == "partition";
  if (f.starts_with("heal")) return checker::contains(begun, "partition") || begun == "start";
  if (f.starts_with("reset-")) return begun.ends_with(f.substr(5));
  return f.starts_with("stop-") && begun.starts_with("start-") && begun.substr(6) == f.substr(5);
}

// Jepsen writes each event twice, when it begins and when it is done. A fault that nothing ends is
// drawn as a moment.
void add_faults(const checker::history& h, const history_clock& clock, run_record& record) {
  constexpr std::size_t open_max = 100;
  std::vector<std::pair<const checker::fault_event*, std::size_t>> open;  // with their bands
  std::string_view last_end;
  for (const checker::fault_event& e : h.faults) {
    if (clock.has_times() && e.time_ns == operation::no_time) continue;
    const sim_time at = clock.at(e.time_ns, e.position);
    const bool is_second_line =
        !open.empty() && open.back().first == &e - 1 && open.back().first->f == e.f;
    if (is_second_line && !e.content.is_nil())
      record.faults[open.back().second].label = checker::brief(e.content);
    if (is_second_line) continue;
    const auto is_its_end = [&e](const auto& one) {
      return ends_fault(e.f, one.first->f);
    };
    const auto is_same = [&](const auto& one) {
      return is_its_end(one) && one.first->content == e.content;
    };
    const bool names_its_start = !e.content.is_nil() && std::ranges::any_of(open, is_same);
    const auto ended = std::erase_if(open, [&](const auto& one) {
      const bool ends = names_its_start ? is_same(one) : is_its_end(one);
      if (ends) record.faults[one.second].to = std::max(at, record.faults[one.second].from);
      return ends;
    });
    const bool only_ends = e.f.starts_with("stop") || e.f.starts_with("heal") || e.f == "resume";
    if (ended != 0) last_end = e.f;
    if (ended != 0 || only_ends || e.f == last_end) continue;
    last_end = {};
    const std::string kind = checker::brief_text(e.f.starts_with("start-") ? e.f.substr(6) : e.f);
    if (open.size() == open_max) open.erase(open.begin());
    open.emplace_back(&e, record.faults.size());
    record.faults.push_back(
        {kind, at, at, {}, e.content.is_nil() ? kind : checker::brief(e.content)});
  }
  for (const fault_band& f : record.faults)
    record.duration = std::max(record.duration, f.to);
}

}  // namespace

run_record record_of_history(const checker::history& h) {
  const history_clock clock{h};
  run_record record;
  record.is_of_history = true;
  record.title =
      h.source
      + (clock.has_times() ? "" : " (it has no times: each event is drawn as a millisecond)");
  record.statistics["calls"] = std::to_string(h.operations.size());
  const std::map<checker::value, std::string> lanes = lanes_of(h, record);
  record.calls.reserve(h.operations.size());
  for (const operation& op : h.operations) {
    call_bar& bar = record.calls.emplace_back(call_bar{op, lanes.at(op.process)});
    bar.op.key = op.key ? checker::brief_text(checker::plain_text_of(*op.key)) : "";
    bar.has_result =
        bar.is_ok() && (op.result != op.argument || op.argument.is_nil() || op.f == "txn");
    bar.op.call_time_ns = static_cast<std::int64_t>(clock.at(op.call_time_ns, op.call));
    bar.op.return_time_ns = operation::no_time;
    if (op.ret != operation::never) {
      bar.end(op.known, clock.at(op.return_time_ns, op.ret), op.ret);
    } else if (op.return_line != 0 || op.return_time_ns != operation::no_time) {
      bar.end(op.known, clock.at(op.return_time_ns, op.call + 1), op.ret);
    }
    record.duration = std::max(record.duration, bar.ended());
  }
  add_faults(h, clock, record);
  return record;
}

}  // namespace atomix::sim

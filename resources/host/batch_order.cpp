// SPDX-License-Identifier: Apache-2.0
#include "resources/host/batch_order.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <iterator>
#include <span>

namespace atomix::resources {
namespace {

// Fires the timers that are due at each of these entries. A timer that a firing one sets for now or
// the past waits for the next entry, which prevents an endless loop.
void fire_timers(
    std::span<const clock_mark> entries,
    timers& clocks,
    run_context& context,
    batch_target& target) {
  auto mark = entries.begin();
  while (const auto deadline = clocks.next_deadline()) {
    mark = std::ranges::lower_bound(mark, entries.end(), *deadline, {}, &clock_mark::time);
    if (mark == entries.end()) break;
    for (const timers::due_timer& timer : clocks.due(mark->time)) {
      if (!clocks.take(timer)) continue;
      context.enter(*mark, nullptr);
      target.fire(context, timer.second);
    }
    ++mark;
  }
}

bool closes_at(const task& t, index_t index) {
  return (t.kind == task_kind::session_closed || t.kind == task_kind::revoked) && t.index == index;
}

}  // namespace

batch_results run_batch(
    const batch& work, timers& clocks, type_version version, batch_target& target) {
  batch_results results;
  results.replies.reserve(work.tasks.size());
  run_context context{clocks, results, version, target.audience()};
  if (work.shares_events) context.share_events();
  const auto& clock = *work.clock;
  auto unfired = clock.begin();
  for (auto i = work.tasks.begin(); i != work.tasks.end(); ++i) {
    const bool is_next = unfired != clock.end() && unfired->index == i->index;
    const auto at =
        is_next ? unfired : std::ranges::lower_bound(clock, i->index, {}, &clock_mark::index);
    ATOMIX_CHECK(
        at != clock.end() && at->index == i->index, "the clock of a batch has all its tasks");
    if (unfired <= at) fire_timers({unfired, std::next(at)}, clocks, context, target);
    unfired = std::next(at);
    context.enter(*at, i->kind == task_kind::command ? &*i : nullptr);
    target.run_task(context, *i);
    const bool more_close = std::next(i) != work.tasks.end() && closes_at(*std::next(i), i->index);
    if (closes_at(*i, i->index) && !more_close) target.settle(context);
  }
  fire_timers({unfired, clock.end()}, clocks, context, target);
  results.next_deadline = clocks.next_deadline();
  return results;
}

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
// Tasks that wait for a time of day, and tasks that repeat.
#include "resources/machine/list_part.hpp"
#include "resources/tasks/machine.hpp"

#include "instrumentation/limit.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <vector>

namespace atomix::resources::tasks {
namespace {

// The first of `due`, `due + every`, ... that is after `now`. Requires: `due <= now`.
std::uint64_t next_time_after(std::uint64_t now, std::uint64_t due, std::uint64_t every) {
  const std::uint64_t last = now - (now - due) % every;
  return last + std::min(every, std::numeric_limits<std::uint64_t>::max() - last);
}

}  // namespace

// A time that the machine has already seen pass may be ahead of this leader's clock, so 0 asks for
// any time.
std::optional<std::uint64_t> machine::awaited_time_of_day() const {
  if (timetable_.empty()) return std::nullopt;
  const std::uint64_t first = timetable_.begin()->first;
  return first <= time_of_day_ms_ ? 0 : first;
}

void machine::on_time_of_day(commit_context& c, std::uint64_t ms) {
  const std::uint64_t now = time_of_day_ms_ = std::max(time_of_day_ms_, ms);
  std::vector<index_t> due;
  while (!timetable_.empty() && timetable_.begin()->first <= now)
    due.push_back(timetable_.extract(timetable_.begin()).value().second);
  for (const index_t number : due) {
    plan& when = plans_[number];
    if (std::exchange(when.is_resting, false) || failed_.erase(number) != 0) {
      tasks_[number].tries = 0;
      waiting_.push_back(number);
    }
    if (when.every_ms == 0) {
      plans_.erase(number);
      continue;
    }
    when.is_due = true;
    const std::uint64_t first = when.next_ms == 0 ? now : when.next_ms;
    if (c.version() >= 4) when.last_ms = now - (now - first) % when.every_ms;
    when.next_ms = next_time_after(now, first, when.every_ms);
    timetable_.emplace(when.next_ms, number);
  }
  assign(c);
}

// A task keeps its phase. One whose first time is more than a period beyond the wrong time has
// never been moved.
void machine::apply(commit_context& c, const proto::Rewind& op) {
  const std::uint64_t now = op.now_ms();
  proto::Count moved;
  for (const auto& [next_ms, number] : std::set{timetable_}) {
    const std::uint64_t every_ms = plans_.at(number).every_ms;
    if (every_ms == 0 || next_ms <= now || next_ms - now <= every_ms) continue;
    if (next_ms - every_ms > time_of_day_ms_) continue;
    timetable_.erase({next_ms, number});
    timetable_.emplace(plans_[number].next_ms = now + 1 + (next_ms - now - 1) % every_ms, number);
    moved.set_tasks(moved.tasks() + 1);
  }
  time_of_day_ms_ = std::min(time_of_day_ms_, now);
  c.reply(moved);
}

// The same schedule changes nothing, so each start of a program may submit it. Another one goes on
// with its first time after the last run.
bool machine::reschedule(index_t number, const proto::Replace& op) {
  plan& when = plans_[number];
  const std::uint64_t every_ms = op.every_ms();
  const std::uint64_t at_ms = op.at_ms();
  const std::uint64_t past_ms = std::max(when.last_ms, time_of_day_ms_);
  const bool is_in_step = at_ms == 0 || at_ms % every_ms == when.next_ms % every_ms;
  const bool comes_next = when.next_ms <= past_ms || when.next_ms - past_ms <= every_ms;
  const bool has_same_next = at_ms > past_ms ? at_ms == when.next_ms : is_in_step && comes_next;
  if (every_ms == when.every_ms && has_same_next) return true;
  // After a `Rewind`, the last run may lie ahead.
  const std::uint64_t last_ms = std::min(when.last_ms, time_of_day_ms_);
  if (last_ms == 0) return false;
  timetable_.erase({when.next_ms, number});
  when.next_ms =
      at_ms > last_ms ? at_ms : next_time_after(last_ms, at_ms == 0 ? last_ms : at_ms, every_ms);
  when.every_ms = every_ms;
  timetable_.emplace(when.next_ms, number);
  return true;
}

void machine::release(index_t number) {
  const auto planned = plans_.find(number);
  if (planned == plans_.end()) return waiting_.push_back(number);
  plans_.change(planned).is_resting = true;
  timetable_.emplace(planned->second.next_ms, number);
}

void machine::end_run(index_t number) {
  tasks_[number].tries = 0;
  plan& when = plans_[number];
  when.is_resting = !when.is_due;
  if (when.is_due) waiting_.push_back(number);
}

void machine::forget_plan(index_t number) {
  const auto planned = plans_.find(number);
  if (planned == plans_.end()) return;
  timetable_.erase({planned->second.next_ms, number});
  plans_.erase(planned);
}

bool machine::is_resting(index_t number) const {
  const auto planned = plans_.find(number);
  return planned != plans_.end() && planned->second.is_resting;
}

void machine::load_timetable() {
  timetable_.clear();
  for (const auto& [number, when] : plans_) {
    // A delay after a try is only a pause before the retry, which does not hold the timetable back.
    const auto what = tasks_.find(number);
    const bool is_held_back =
        delayed_.contains(number) && what != tasks_.end() && what->second.tries == 0;
    if (!is_held_back) timetable_.emplace(when.next_ms, number);
  }
}

void machine::query(query_context& c, const proto::ListScheduled& op) const {
  proto::ScheduledTasks reply;
  const auto bytes_of = [this](const auto& entry) {
    const task& what = tasks_.at(entry.first);
    return what.content.size() + what.key.size();
  };
  auto at = plans_.upper_bound(index_t{op.after()});
  const auto end =
      end_of_part(at, plans_.end(), op.limit(), bytes_limit(answer_bytes_max), bytes_of);
  if (!end.ok()) return c.fail(end.status());
  for (; at != *end; ++at) {
    const auto& [number, when] = *at;
    const task& what = tasks_.at(number);
    auto& shown = *reply.add_tasks();
    shown.set_task(number.value());
    shown.set_content(what.content);
    shown.set_stage(stage_of(number));
    shown.set_next_ms(when.next_ms);
    shown.set_every_ms(when.every_ms);
    shown.set_key(what.key);
  }
  c.reply(reply);
}

}  // namespace atomix::resources::tasks

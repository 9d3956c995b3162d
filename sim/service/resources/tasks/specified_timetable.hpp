// SPDX-License-Identifier: Apache-2.0
/// \file Part of the specification of `tasks`: when tasks are due by the time of day.
#pragma once

#include "sim/service/resources/tasks/specified_tasks.hpp"

#include <absl/numeric/int128.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::sim::specified_tasks {

[[nodiscard]] inline proto::ScheduledTasks scheduled_page_of(
    const by_number& all, std::uint64_t after, std::uint64_t limit) {
  proto::ScheduledTasks reply;
  for (const auto& [number, t] : all) {
    const bool is_full = limit != 0 && static_cast<std::uint64_t>(reply.tasks_size()) == limit;
    if (number <= after || is_full || !t.is_scheduled()) continue;
    auto& shown = *reply.add_tasks();
    shown.set_task(number);
    shown.set_content(t.content);
    shown.set_stage(t.at);
    shown.set_next_ms(t.next_ms);
    shown.set_every_ms(t.every_ms);
    shown.set_key(t.key);
  }
  return reply;
}

class timetable {
 public:
  /// Returns the next time of day at which a task is due; 0 if one is due already.
  [[nodiscard]] std::optional<std::uint64_t> awaited(const by_number& all) const {
    const auto times = in_order(all);
    if (times.empty()) return std::nullopt;
    return times.front().first <= now_ms_ ? 0 : times.front().first;
  }

  /// Advances the time of day, and reschedules the tasks that are due. Returns those that begin a
  /// run, in order.
  [[nodiscard]] std::vector<std::uint64_t> tell(
      by_number& all, std::uint64_t ms, unsigned version) {
    if (const auto first = awaited(all); !first || ms < *first) return {};
    now_ms_ = std::max(now_ms_, ms);
    std::vector<std::uint64_t> beginning;
    for (const auto& [due_ms, number] : in_order(all)) {
      if (due_ms > now_ms_) break;
      known_task& t = all.at(number);
      const bool is_resting = t.at == proto::DELAYED && t.tries == 0;
      if (is_resting || t.at == proto::FAILED) beginning.push_back(number);
      t.owes_run = true;
      const std::uint64_t first_ms = due_ms == 0 ? now_ms_ : due_ms;
      if (version >= 4 && t.every_ms != 0)
        t.occurrence_ms = first_ms + (now_ms_ - first_ms) / t.every_ms * t.every_ms;
      t.next_ms = t.every_ms == 0 ? 0 : next_after(now_ms_, first_ms, t.every_ms);
    }
    return beginning;
  }

  /// Goes back to `ms`. Returns how many repeating tasks have moved to their first time after it.
  [[nodiscard]] std::uint64_t rewind(by_number& all, std::uint64_t ms) {
    std::uint64_t moved = 0;
    for (const auto& [due_ms, number] : in_order(all)) {
      known_task& t = all.at(number);
      if (t.every_ms == 0 || due_ms <= ms || due_ms - std::min(due_ms, t.every_ms) > now_ms_)
        continue;
      t.next_ms -= (due_ms - ms - 1) / t.every_ms * t.every_ms;
      moved += t.next_ms == due_ms ? 0 : 1;
    }
    now_ms_ = std::min(now_ms_, ms);
    return moved;
  }

  /// Gives a repeating task the content and the times of `m`. Returns false if it has other times
  /// and has never been due.
  [[nodiscard]] bool replace(known_task& t, const proto::Replace& m) const {
    const std::uint64_t past_ms = std::max(t.occurrence_ms, now_ms_);
    const bool is_soon = absl::uint128{past_ms} + m.every_ms() >= t.next_ms;
    const bool fits = m.at_ms() == 0 || m.at_ms() % m.every_ms() == t.next_ms % m.every_ms();
    const bool is_same = t.every_ms == m.every_ms()
                         && (m.at_ms() > past_ms ? m.at_ms() == t.next_ms : is_soon && fits);
    const std::uint64_t last_ms = std::min(t.occurrence_ms, now_ms_);
    if (!is_same && last_ms == 0) return false;
    t.content = m.content();
    t.every_ms = m.every_ms();
    const std::uint64_t first_ms = m.at_ms() != 0 ? m.at_ms() : last_ms;
    if (!is_same)
      t.next_ms = first_ms > last_ms ? first_ms : next_after(last_ms, first_ms, t.every_ms);
    return true;
  }

 private:
  /// Returns the due time and the number of each scheduled task, sorted.
  [[nodiscard]] static std::vector<std::pair<std::uint64_t, std::uint64_t>> in_order(
      const by_number& all) {
    std::vector<std::pair<std::uint64_t, std::uint64_t>> times;
    for (const auto& [number, t] : all)
      if (t.is_scheduled() && t.is_released) times.emplace_back(t.next_ms, number);
    std::ranges::sort(times);
    return times;
  }
  [[nodiscard]] static std::uint64_t next_after(
      std::uint64_t ms, std::uint64_t due_ms, std::uint64_t every_ms) {
    const absl::uint128 runs = absl::uint128{(ms - due_ms) / every_ms} + 1;
    const absl::uint128 never = std::numeric_limits<std::uint64_t>::max();
    return absl::Uint128Low64(std::min(due_ms + runs * every_ms, never));
  }

  std::uint64_t now_ms_ = 0;  // the time of day; never decreases
};

}  // namespace atomix::sim::specified_tasks

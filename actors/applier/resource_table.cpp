// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/resource_table.hpp"

#include "resources/machine/state_hash.hpp"

#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"

namespace atomix::actors {

void resource_table::add(resource_number number, std::shared_ptr<resources::machine_host> host) {
  const bool is_new = slots_.emplace(number, slot{std::move(host)}).second;
  ATOMIX_CHECK(is_new, "a number belongs to one resource");
}

void resource_table::add_task(resource_number number, resources::task&& task) {
  auto& host = slots_.at(number).host;
  // A dormant resource holds nothing of any session, and one session may have used millions.
  if (host->is_dormant() && task.kind == resources::task_kind::session_closed) return;
  if (host->is_dormant()) host = host->awake();
  work& to = busy_[number];
  ATOMIX_CHECK(to.deleted_at.is_none(), "a deleted resource gets no tasks");
  if (task.kind == resources::task_kind::deleted) to.deleted_at = task.index;
  if (host->may_become_obsolete(task.operation.view()))
    may_remove_any_ = to.may_become_obsolete = true;
  to.tasks.push_back(std::move(task));
}

void resource_table::announce_restore(index_t index) {
  if (planted(bug::restore_repeats_revisions)) return;
  for (const auto& [number, each] : slots_) {
    if (each.host->follows_restores() && busy_[number].deleted_at.is_none())
      add_task(number, {resources::task_kind::restored, index, {}, 0, {}});
  }
}

// Earlier tasks and timers of this run may change what a resource awaits. So all busy ones get the
// task, and their hosts decide: the result must not depend on how the log is cut into runs.
void resource_table::announce_time_of_day(resources::clock_mark at, std::uint64_t ms) {
  wake(at.time);
  for (auto i = times_of_day_.begin(); i != times_of_day_.end() && i->first <= ms; ++i)
    busy_.try_emplace(i->second);
  for (const auto& [number, to] : busy_) {
    if (to.deleted_at.is_none() && slots_.at(number).host->hears_time_of_day())
      add_task(number, {resources::task_kind::time_of_day, at.index, {}, 0, {}, 0, {}, ms});
  }
}

bool resource_table::may_remove(resource_number number) const {
  const auto found = busy_.find(number);
  return found != busy_.end() && found->second.may_become_obsolete;
}

void resource_table::wake(log_time now) {
  for (auto i = deadlines_.begin(); i != deadlines_.end() && i->first <= now; ++i)
    busy_.try_emplace(i->second);
}

void resource_table::dispatch(std::vector<resources::clock_mark> clock, const batch_sink& send) {
  using marks = std::vector<resources::clock_mark>;
  const auto all = std::make_shared<const marks>(std::move(clock));
  // A deleted resource sees no entries after its deletion, however the log was cut into runs.
  const auto until = [&all](index_t deleted_at) {
    marks own = *all;
    std::erase_if(own, [&](const auto& mark) { return mark.index > deleted_at; });
    return std::make_shared<const marks>(std::move(own));
  };
  for (auto& [number, to] : busy_) {
    send(
        number,
        {to.deleted_at.is_none() ? all : until(to.deleted_at), std::exchange(to.tasks, {}), true});
  }
}

void resource_table::update(
    resource_number number, std::optional<log_time> deadline, std::uint64_t state_hash) {
  slot& one = slots_.at(number);
  set_deadline(number, deadline);
  set_time_of_day(number, one.host->awaited_time_of_day());
  hash_ -= std::exchange(one.hash_share, resources::share_of_hash(number, state_hash));
  hash_ += one.hash_share;
  const auto list_if = [number](bool holds, std::set<resource_number>& list) {
    if (holds) {
      list.insert(number);
    } else {
      list.erase(number);
    }
  };
  list_if(one.host->stayed_at().has_value(), unmigrated_);
  list_if(one.host->is_full(), full_);
  list_if(one.host->is_importing(), importing_);
}

void resource_table::set_deadline(resource_number number, std::optional<log_time> deadline) {
  if (const auto old = deadline_of_.extract(number)) {
    deadlines_.erase({old.mapped(), number});
    temporary_deadlines_.erase({old.mapped(), number});
  }
  if (!deadline) return;
  deadline_of_.emplace(number, *deadline);
  deadlines_.emplace(*deadline, number);
  if (slots_.at(number).host->may_become_obsolete({}))
    temporary_deadlines_.emplace(*deadline, number);
}

void resource_table::set_time_of_day(resource_number number, std::optional<std::uint64_t> awaited) {
  if (const auto old = time_of_day_of_.extract(number)) times_of_day_.erase({old.mapped(), number});
  if (!awaited) return;
  time_of_day_of_.emplace(number, *awaited);
  times_of_day_.emplace(*awaited, number);
}

void resource_table::make_dormant(resource_number number) {
  ATOMIX_CHECK(busy_.empty(), "resources become dormant between runs");
  auto& host = slots_.at(number).host;
  if (deadline_of_.contains(number)) return;
  if (auto smaller = host->dormant()) host = std::move(smaller);
}

std::vector<resource_number> resource_table::end_run() {
  std::vector<resource_number> deleted;
  may_remove_any_ = false;
  for (const auto& [number, done] : std::exchange(busy_, {})) {
    const slot& one = slots_.at(number);
    ATOMIX_CHECK(done.tasks.empty(), "a run ends after its tasks");
    if (done.deleted_at.is_none() && !one.host->is_obsolete()) continue;
    set_deadline(number, std::nullopt);
    set_time_of_day(number, std::nullopt);
    hash_ -= one.hash_share;
    unmigrated_.erase(number);
    full_.erase(number);
    importing_.erase(number);
    slots_.erase(number);
    deleted.push_back(number);
  }
  ATOMIX_CHECK(deadlines_.size() <= slots_.size(), "a resource has at most one deadline");
  return deleted;
}

std::optional<log_time> resource_table::next_deadline() const {
  return deadlines_.empty() ? std::nullopt : std::optional{deadlines_.begin()->first};
}

std::optional<std::uint64_t> resource_table::awaited_time_of_day() const {
  return times_of_day_.empty() ? std::nullopt : std::optional{times_of_day_.begin()->first};
}

}  // namespace atomix::actors

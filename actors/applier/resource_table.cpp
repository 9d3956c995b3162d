// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/resource_table.hpp"

#include "resources/machine/state_hash.hpp"

#include "raft/base/check.hpp"

namespace atomix::actors {

void resource_table::add(
    resource_number number, std::string name, std::shared_ptr<resources::machine_host> host) {
  const bool is_new = slots_.emplace(number, slot{std::move(name), std::move(host)}).second;
  ATOMIX_CHECK(is_new, "a number belongs to one resource");
}

void resource_table::add_task(resource_number number, resources::task task) {
  slot& to = slots_.at(number);
  ATOMIX_CHECK(to.deleted_at.is_none(), "a deleted resource gets no tasks");
  if (task.kind == resources::task_kind::deleted) to.deleted_at = task.index;
  if (to.tasks.empty()) busy_.insert(number);
  to.tasks.push_back(std::move(task));
}

void resource_table::wake(log_time now) {
  for (auto i = deadlines_.begin(); i != deadlines_.end() && i->first <= now; ++i)
    busy_.insert(i->second);
}

void resource_table::dispatch(std::vector<resources::clock_mark> clock, const batch_sink& send) {
  using marks = std::vector<resources::clock_mark>;
  const auto all = std::make_shared<const marks>(std::move(clock));
  // The time of a resource ends with the entry that deleted it, however the log was cut into runs.
  const auto until = [&all](index_t deleted_at) {
    marks own = *all;
    std::erase_if(own, [&](const auto& mark) { return mark.index > deleted_at; });
    return std::make_shared<const marks>(std::move(own));
  };
  for (const resource_number number : busy_) {
    slot& to = slots_.at(number);
    send(
        number,
        {to.deleted_at.is_none() ? all : until(to.deleted_at), std::exchange(to.tasks, {})});
  }
}

void resource_table::update(
    resource_number number, std::optional<log_time> deadline, std::uint64_t state_hash) {
  slot& one = slots_.at(number);
  if (one.deadline) deadlines_.erase({*one.deadline, number});
  if (deadline) deadlines_.emplace(*deadline, number);
  one.deadline = deadline;
  hash_ -= std::exchange(one.hash_share, resources::share_of_hash(number, state_hash));
  hash_ += one.hash_share;
  if (one.host->stayed_at()) {
    unmigrated_.insert(number);
  } else {
    unmigrated_.erase(number);
  }
}

std::vector<resource_number> resource_table::end_run() {
  std::vector<resource_number> deleted;
  for (const resource_number number : std::exchange(busy_, {})) {
    const slot& one = slots_.at(number);
    ATOMIX_CHECK(one.tasks.empty(), "a run ends after its tasks");
    if (one.deleted_at.is_none()) continue;
    if (one.deadline) deadlines_.erase({*one.deadline, number});
    hash_ -= one.hash_share;
    unmigrated_.erase(number);
    slots_.erase(number);
    deleted.push_back(number);
  }
  ATOMIX_CHECK(deadlines_.size() <= slots_.size(), "a resource has at most one deadline");
  return deleted;
}

std::optional<log_time> resource_table::next_deadline() const {
  return deadlines_.empty() ? std::nullopt : std::optional{deadlines_.begin()->first};
}

}  // namespace atomix::actors

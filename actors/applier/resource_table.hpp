// SPDX-License-Identifier: Apache-2.0
/// \file The machines of a replica, with their tasks in the current run, their deadlines, and the
/// hash of all. The cost of a run depends only on the resources that it uses.
#pragma once

#include "resources/host/directory.hpp"
#include "resources/host/machine_host.hpp"

#include <absl/container/btree_map.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace atomix::actors {

using resources::resource_number;

class resource_table {
 public:
  struct slot {
    std::shared_ptr<resources::machine_host> host;  ///< during a run, its actor changes it
    std::uint64_t hash_share = 0;
  };
  /// The work of one resource in the current run.
  struct work {
    std::vector<resources::task> tasks;
    index_t deleted_at;  ///< a deleted resource stays until the end of the run
    bool may_become_obsolete = false;
  };
  using all_slots = absl::btree_map<resource_number, slot>;
  using batch_sink = std::function<void(resource_number, resources::batch)>;

  /// Requires: the number is new.
  void add(resource_number number, std::shared_ptr<resources::machine_host> host);
  /// Adds a task, which makes the resource busy. Requires: the resource was not deleted.
  void add_task(resource_number number, resources::task&& task);
  /// Gives a task to the resources that follow restores.
  void announce_restore(index_t index);
  /// Gives a task to the resources that may await this time of day at this entry.
  void announce_time_of_day(resources::clock_mark at, std::uint64_t ms);
  /// Marks as busy the resources whose deadline is `now` or earlier.
  void wake(log_time now);
  /// Gives each busy resource its batch, in order of number. `clock` has all entries of the run.
  void dispatch(std::vector<resources::clock_mark> clock, const batch_sink& send);
  /// Records the state of a resource after a batch, or after loading.
  void update(resource_number number, std::optional<log_time> deadline, std::uint64_t state_hash);
  /// Removes the deleted and the obsolete resources, and returns them.
  /// Requires: all tasks were dispatched.
  std::vector<resource_number> end_run();
  /// Replaces the host with a smaller one until the next task, if possible.
  /// Requires: no run is in progress.
  void make_dormant(resource_number number);

  [[nodiscard]] const all_slots& slots() const { return slots_; }
  [[nodiscard]] const std::map<resource_number, work>& busy() const { return busy_; }
  /// Whether the current run may remove any temporary resource; `may_remove` asks for one resource.
  [[nodiscard]] bool may_remove_any() const { return may_remove_any_; }
  [[nodiscard]] bool may_remove(resource_number number) const;
  /// Whether a timer of a temporary resource is due by `now`. That may remove it without a task.
  [[nodiscard]] bool may_remove_by(log_time now) const {
    return !temporary_deadlines_.empty() && temporary_deadlines_.begin()->first <= now;
  }
  /// The resources whose migration has thrown.
  [[nodiscard]] const std::set<resource_number>& unmigrated() const { return unmigrated_; }
  /// The resources that have reached their own quota.
  [[nodiscard]] const std::set<resource_number>& full() const { return full_; }
  [[nodiscard]] const std::set<resource_number>& importing() const { return importing_; }
  [[nodiscard]] std::optional<log_time> next_deadline() const;
  /// The earliest time of day that any resource awaits.
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const;
  [[nodiscard]] std::uint64_t hash() const { return hash_; }

 private:
  void set_deadline(resource_number number, std::optional<log_time> deadline);
  void set_time_of_day(resource_number number, std::optional<std::uint64_t> awaited);

  all_slots slots_;
  std::map<resource_number, work> busy_;
  bool may_remove_any_ = false;
  std::set<resource_number> unmigrated_;
  std::set<resource_number> full_;
  std::set<resource_number> importing_;
  std::map<resource_number, log_time> deadline_of_;
  std::set<std::pair<log_time, resource_number>> deadlines_;  // all deadlines, by time
  // The subset for temporary resources.
  std::set<std::pair<log_time, resource_number>> temporary_deadlines_;
  std::uint64_t hash_ = 0;  // the sum of all shares
  // The time of day that each resource awaits.
  std::map<resource_number, std::uint64_t> time_of_day_of_;
  std::set<std::pair<std::uint64_t, resource_number>> times_of_day_;  // the awaited times, sorted
};

}  // namespace atomix::actors

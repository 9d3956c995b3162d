// SPDX-License-Identifier: Apache-2.0
/// \file The faults `damaged-file` and `lost-file`: any byte of any file changes, or a file is
/// deleted or truncated, at any time. The cluster must heal by itself.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

#include <optional>

namespace atomix::sim {

class damaged_files {
 public:
  explicit damaged_files(operator_context& context) : context_(context) {}

  /// Damages a minority of the replicas, once no other one is damaged or still under repair.
  void begin(const fault& f);
  /// Waits until all damage is repaired. Then damages a file of the idle cluster, which only the
  /// scrubber can find, and waits again. Lets the world run.
  void await_repair();
  /// Damages all replicas. They may stop then, but the checks of Raft and of the states go on. Lets
  /// the world run.
  void damage_all();

 private:
  struct absence {
    std::size_t replica = 0;
    index_t after;       // it misses the entries that follow this one
    sim_time until = 0;  // the end of the fault
  };

  [[nodiscard]] bool can_all_rejoin() const;
  void await_each_replica();
  void restart_if_running(std::size_t replica, ending how);
  void damage(std::size_t replica, const fault& f, prng rng);
  /// Cuts one replica off. Either its own files are damaged again and again, or the others restart,
  /// and their leader is damaged just before the replica needs its log.
  void damage_in_partition(std::size_t apart, const fault& f, prng rng);
  void damage_on_return(const absence& missed, const fault& f, prng rng);
  void damage_after_each_repair(std::size_t replica, const fault& f, sim_time end, prng rng);
  /// Loses a file instead, if that is the kind of `f`.
  void corrupt(
      std::size_t replica, const fault& f, corruption_place where, prng rng, index_t after = {});
  void lose_file(std::size_t replica, const fault& f, prng rng);

  operator_context& context_;
  std::optional<fault> last_;
  bool changes_bytes_ = false;  // false if the run only loses files
};

}  // namespace atomix::sim

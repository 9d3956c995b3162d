// SPDX-License-Identifier: Apache-2.0
/// \file The simulated operator: changes members and makes ordinary mistakes during the faults,
/// maintains the cluster after them, and watches disks and memory.
#pragma once

#include "sim/service/faults/fault_injector.hpp"
#include "sim/service/operator/disaster/backup_download.hpp"
#include "sim/service/operator/invariants/disk_bounds.hpp"
#include "sim/service/operator/invariants/disk_upkeep.hpp"
#include "sim/service/operator/invariants/endless_work.hpp"
#include "sim/service/operator/invariants/memory_bounds.hpp"
#include "sim/service/operator/invariants/transfer_progress.hpp"
#include "sim/service/operator/mistakes/damaged_files.hpp"
#include "sim/service/operator/mistakes/disk_mistakes.hpp"
#include "sim/service/operator/mistakes/foreign_servers.hpp"
#include "sim/service/operator/mistakes/reused_address.hpp"
#include "sim/service/operator/mistakes/stray_servers.hpp"
#include "sim/service/operator/requests/goal_commands.hpp"
#include "sim/service/operator/requests/init_commands.hpp"
#include "sim/service/operator/requests/member_changes.hpp"
#include "sim/service/operator/requests/operator_client.hpp"
#include "sim/service/operator/requests/overdue_sessions.hpp"
#include "sim/service/operator/requests/rolling_upgrade.hpp"

#include <list>
#include <memory>
#include <optional>

namespace atomix::sim {

class rule_administrator;
class space_load;

class cluster_operator final : public fault_operator {
 public:
  /// `book` has the calls of the run's clients.
  cluster_operator(const operator_parts& parts, const client_history& book);
  ~cluster_operator() override;

  /// Also checks the bounds that need requests to the replicas, and machines that have snapshots.
  void monitor(const fault_free_window& quiet);
  /// Returns when a long transfer of a snapshot last made progress; 0 if there was none.
  [[nodiscard]] sim_time last_long_transfer() const { return context_.last_long_transfer(); }

  void begin(const fault& f) override;
  void stepped(const raft::status& now, const raft::effects& out) override {
    disks_.stepped(now);
    strays_.stepped(now, out);
  }

  // These let the world run, if the plan asks for them.
  /// Call this right after the faults are healed.
  void after_faults();
  /// Gives a vote, and so a log, to members that were spares when balancing was turned off.
  void promote_spares() { goals_.promote_spares(); }
  /// Call this when all replicas have caught up.
  void after_calm();
  /// Call this when the history has been checked, so that the cluster may be destroyed.
  /// `epilogue` runs before the operator's last act.
  void after_judgement(void (*epilogue)(operator_context&));
  [[nodiscard]] operator_context& context() { return context_; }

 private:
  void save_backup(std::size_t replica);
  void run_disaster();
  void begin_overdue_sessions(const fault& f);
  void check_overdue_sessions();

  operator_context context_;
  admin_client admin_{context_};
  member_changes changes_{context_, admin_};
  rolling_upgrade upgrade_;
  disk_bounds disk_use_{context_};
  memory_bounds memory_use_{context_};
  endless_work recovery_{context_};
  transfer_progress transfers_{context_};
  disk_upkeep upkeep_{context_};
  disk_mistakes disks_{context_};
  damaged_files damage_{context_};
  stray_servers strays_{context_, admin_};
  foreign_servers foreigners_{context_};
  reused_address reused_{context_};
  operator_client client_{context_};
  goal_commands goals_{context_};
  init_commands init_{context_};
  std::list<overdue_sessions> overdue_;
  std::unique_ptr<rule_administrator> rules_;  // null in a run without rules
  std::unique_ptr<space_load> space_;          // null unless space is short
  bool monitors_ = false;
  std::optional<fault> maintenance_;
  std::optional<fault> late_keep_alive_;
  std::optional<fault> greedy_client_;
  std::optional<fault> inspection_;
  std::optional<fault> late_damage_;
  std::optional<fault> changed_state_;
  bool has_slowed_disks_ = false;
  std::optional<fault> disaster_;  // only the first such fault counts
  std::unique_ptr<backup_download> backup_;
  std::unique_ptr<disk> image_;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/cluster_operator.hpp"

#include "sim/service/operator/access/rule_administrator.hpp"
#include "sim/service/operator/disaster/disaster.hpp"
#include "sim/service/operator/mistakes/changed_state.hpp"
#include "sim/service/operator/mistakes/older_snapshot.hpp"
#include "sim/service/operator/requests/final_failures.hpp"
#include "sim/service/operator/requests/greedy_client.hpp"
#include "sim/service/operator/requests/maintenance.hpp"
#include "sim/service/operator/requests/space_load.hpp"
#include "sim/world/plans/fault_details.hpp"

namespace atomix::sim {

cluster_operator::cluster_operator(const operator_parts& parts, const client_history& book)
    : context_(parts), upgrade_(context_, admin_, book) {
  context_.cluster.properties().also_check([this](const core_step& step) {
    admin_.stepped(step);
    upgrade_.stepped(step);
    disk_use_.stepped(step);
    memory_use_.stepped(step);
    transfers_.stepped(step);
    init_.stepped(step);
  });
  if (!context_.cluster.options().has_rules()) return;
  context_.world.after(
      0, process_id{}, [this] { rules_ = std::make_unique<rule_administrator>(context_); });
}

cluster_operator::~cluster_operator() {
  context_.cluster.properties().also_check(nullptr);
}

void cluster_operator::monitor(const fault_free_window& quiet) {
  recovery_.expect_none_in(quiet);
  monitors_ = true;
  memory_use_.watch_queues();
  if (context_.cluster.options().space_bytes != 0)
    space_ = std::make_unique<space_load>(context_, quiet);
}

void cluster_operator::begin(const fault& f) {
  const std::size_t replica = f.target % context_.cluster.replicas();
  switch (f.kind) {
    case fault_kind::removed_member:
      return changes_.remove_members(f);
    case fault_kind::replaced_member:
      return changes_.replace_member(f);
    case fault_kind::transferred_leader:
      return changes_.transfer_leadership(f);
    case fault_kind::maintenance:
      maintenance_ = f;
      return;
    case fault_kind::late_keep_alive:
      return begin_overdue_sessions(f);
    case fault_kind::greedy_client:
      greedy_client_ = f;
      return;
    case fault_kind::slow_disks:
      has_slowed_disks_ = true;
      return disks_.slow_down_all(f);
    case fault_kind::damaged_snapshot:
      if (is_first_variant(f)) return disks_.damage_snapshot(f);
      late_damage_ = f;
      return;
    case fault_kind::damaged_file:
    case fault_kind::lost_file:
      return damage_.begin(f);
    case fault_kind::reused_address:
      return reused_.begin(f);
    case fault_kind::changed_state:
      changed_state_ = f;
      return;
    case fault_kind::older_snapshot:
      return restart_from_older_snapshot(context_, f);
    case fault_kind::second_cluster:
      return foreigners_.start_second_cluster(f);
    case fault_kind::older_program:
      return foreigners_.start_older_program(f);
    case fault_kind::disk_put_back:
      return disks_.put_back(f);
    case fault_kind::emptied_founder:
      return disks_.empty_founder(f);
    case fault_kind::twin:
    case fault_kind::wrong_address:
      return strays_.start_newcomer(f);
    case fault_kind::cloned_disks:
      return strays_.start_clones(f);
    case fault_kind::inspection:
      inspection_ = f;
      return;
    default:  // restored_backup, recovered_disk
      if (disaster_) return;
      disaster_ = f;
      if (f.kind == fault_kind::restored_backup) return save_backup(replica);
      image_ = context_.cluster.disk_of(replica).copy_of_media();
      context_.cluster.keep_names();
  }
}

void cluster_operator::begin_overdue_sessions(const fault& f) {
  if (context_.cluster.replicas() < 3) return;
  if (f.sessions == 0) late_keep_alive_ = f;
  if (f.sessions != 0 && context_.cluster.leader()) overdue_.emplace_back(context_, admin_, f);
}

void cluster_operator::check_overdue_sessions() {
  for (const overdue_sessions& each : overdue_)
    each.check(false);
  if (!late_keep_alive_ || !context_.wait_until_steady(3 * second)) return;
  const sim_duration time = overdue_sessions::timeouts_needed * context_.cluster.election_timeout();
  const overdue_sessions& alone =
      overdue_.emplace_back(context_, admin_, late_keep_alive_->with_duration(time));
  context_.wait(time);
  alone.check(true);
}

void cluster_operator::save_backup(std::size_t replica) {
  backup_ = std::make_unique<backup_download>(context_, replica);
}

void cluster_operator::after_faults() {
  context_.note_end_of_faults();
  if (inspection_) inspect(context_, admin_, *inspection_);
}

void cluster_operator::after_calm() {
  if (space_ != nullptr) space_->finish();
  admin_.await_answers();
  damage_.await_repair();
  changes_.await_members();
  upgrade_.await_finish();
  if (rules_ != nullptr) rules_->finish();
  rules_.reset();
  // If faults interrupted the first download, the operator tries again.
  if (const auto leader = context_.cluster.leader();
      backup_ && backup_->media() == nullptr && leader) {
    save_backup(*leader);
    context_.wait_until([this] { return backup_->media() != nullptr; }, 2 * second);
  }
  if (maintenance_) do_maintenance(context_, admin_, changes_, *maintenance_);
  if (late_damage_) disks_.damage_snapshot_at_rest(*late_damage_);
  if (has_slowed_disks_) elect_with_slow_disks(context_);
}

void cluster_operator::after_judgement(void (*epilogue)(operator_context&)) {
  if (monitors_) {
    recovery_.check_at_rest();
    disk_use_.check_at_rest();
    memory_use_.check_at_rest();
  }
  if (greedy_client_) run_greedy_client(context_, *greedy_client_);
  goals_.check_at_rest();
  check_overdue_sessions();
  if (disaster_ && !context_.world.halted()) run_disaster();
  if (changed_state_ && !disaster_) change_state_in_memory(context_, *changed_state_);
  epilogue(context_);
  if (!disaster_ && !changed_state_) damage_.damage_all();
}

void cluster_operator::run_disaster() {
  const std::size_t replica = disaster_->target % context_.cluster.replicas();
  if (image_) return recover_after_disaster(context_, *disaster_, replica, *image_);
  if (disk* const backups = backup_->media())
    restore_after_disaster(context_, *disaster_, *backups);
}

}  // namespace atomix::sim

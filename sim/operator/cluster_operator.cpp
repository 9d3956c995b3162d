// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/cluster_operator.hpp"

#include "sim/operator/disaster.hpp"
#include "sim/operator/drills.hpp"
#include "sim/operator/older_snapshot.hpp"

namespace atomix::sim {

void cluster_operator::begin(const fault& f) {
  const std::size_t replica = f.target % context_.cluster.replicas();
  switch (f.kind) {
    case fault_kind::slow_disks:
      has_slowed_disks_ = true;
      return disks_.slow_down_all(f);
    case fault_kind::damaged_snapshot:
      if (f.detail % 2 == 0) return disks_.damage_snapshot(f);
      late_damage_ = f;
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
  }
}

void cluster_operator::save_backup(std::size_t replica) {
  backup_ = std::make_unique<backup_download>(context_, replica);
}

void cluster_operator::after_faults() {
  if (inspection_) inspect(context_, *inspection_);
}

void cluster_operator::after_calm() {
  // If faults interrupted the first download, the operator tries again.
  if (const auto leader = context_.cluster.leader();
      backup_ && backup_->media() == nullptr && leader) {
    save_backup(*leader);
    context_.wait_until([this] { return backup_->media() != nullptr; }, 2 * second);
  }
  if (late_damage_) disks_.damage_snapshot_at_rest(*late_damage_);
  if (has_slowed_disks_) elect_with_slow_disks(context_);
}

void cluster_operator::after_judgement() {
  if (!disaster_) return;
  const std::size_t replica = disaster_->target % context_.cluster.replicas();
  if (image_) return recover_after_disaster(context_, *disaster_, replica, *image_);
  if (disk* const backups = backup_->media())
    restore_after_disaster(context_, *disaster_, *backups);
}

}  // namespace atomix::sim

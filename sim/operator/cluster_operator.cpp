// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/cluster_operator.hpp"

#include "sim/operator/backup_download.hpp"
#include "sim/operator/disaster.hpp"
#include "sim/operator/drills.hpp"

#include <utility>

namespace atomix::sim {

cluster_operator::cluster_operator(operator_parts parts) : desk_(std::move(parts)) {}
cluster_operator::~cluster_operator() = default;

void cluster_operator::begin(const fault& f) {
  const std::size_t replica = f.target % desk_.members.replicas();
  switch (f.kind) {
    case fault_kind::slow_disks:
      has_slowed_disks_ = true;
      return disks_.slow_down_all(f);
    case fault_kind::damaged_snapshot:
      if (f.detail % 2 == 1) return void(late_damage_ = f);
      return disks_.damage_snapshot(f);
    case fault_kind::disk_put_back:
      return disks_.put_back(f);
    case fault_kind::emptied_founder:
      return disks_.empty_founder(f);
    case fault_kind::twin:
      return strays_.start_twin(f);
    case fault_kind::wrong_address:
      return strays_.start_with_wrong_address(f);
    case fault_kind::cloned_disks:
      return strays_.start_clones(f);
    case fault_kind::inspection:
      return void(inspection_ = f);
    default:
      if (disaster_) return;
      disaster_ = f;
      if (f.kind == fault_kind::restored_backup) return save_backup(replica);
      image_ = desk_.members.disk_of(replica).copy_of_media();
  }
}

void cluster_operator::save_backup(std::size_t replica) {
  backup_ = std::make_unique<backup_download>(desk_, replica);
}

void cluster_operator::after_faults() {
  if (inspection_) inspect(desk_, *inspection_);
}

void cluster_operator::after_calm() {
  // Faults have spoiled the first attempt.
  if (const auto leader = desk_.members.leader();
      backup_ && backup_->media() == nullptr && leader) {
    save_backup(*leader);
    desk_.wait_until([this] { return backup_->media() != nullptr; }, 2 * second);
  }
  if (late_damage_) disks_.damage_snapshot_at_rest(*late_damage_);
  if (has_slowed_disks_) elect_with_slow_disks(desk_);
}

void cluster_operator::after_judgement() {
  if (!disaster_) return;
  const std::size_t replica = disaster_->target % desk_.members.replicas();
  if (image_) return recover_after_disaster(desk_, *disaster_, replica, *image_);
  if (disk* const backups = backup_->media()) restore_after_disaster(desk_, *disaster_, *backups);
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file Faults that cost the cluster a member, for a time or permanently. A permanent loss
/// happens only if a majority can go on without that member.
#pragma once

#include "sim/service/faults/cluster_faults.hpp"

namespace atomix::sim {

class member_faults {
 public:
  member_faults(world& w, cluster& c, cluster_faults& actions)
      : world_(w), cluster_(c), actions_(actions) {}

  void damage_log(const fault& f, damage_kind how);
  void fail_reads(const fault& f);
  void lose_disk(const fault& f);
  void empty_disk(const fault& f);
  void move_member(const fault& f);

 private:
  [[nodiscard]] std::optional<std::size_t> expendable(std::size_t first) const;
  [[nodiscard]] std::optional<std::size_t> target_of_damage(const fault& f) const;

  world& world_;
  cluster& cluster_;
  cluster_faults& actions_;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file What only the leader knows of the cluster's health. This member asks it every second.
#pragma once

#include "server/etcd/backend.hpp"

namespace atomix::server::etcd {

class leader_report {
 public:
  explicit leader_report(const backend& cluster) : backend_(cluster) {}

  void tick(std::uint64_t now_ms);
  /// Whether the cluster has reached its quota, or its disks are full.
  [[nodiscard]] bool refuses_data() const { return refuses_data_; }
  /// Whether the leader has had uncommitted entries for some seconds, and has committed none.
  [[nodiscard]] bool is_stalled() const { return reports_without_commit_ >= 3; }

 private:
  void take(const absl::StatusOr<wire::Response>& answer);

  const backend& backend_;
  member_link link_;
  std::string address_;  // the address of `link_`; empty: it must be dialled again
  std::uint64_t next_question_ms_ = 0;
  int unanswered_ = 0;  // seconds since the open question was sent
  bool refuses_data_ = false;
  std::uint64_t commit_ = 0;
  int reports_without_commit_ = 0;
};

}  // namespace atomix::server::etcd

// SPDX-License-Identifier: Apache-2.0
/// \file Members, status and health. Members publish their client URLs in a second store.
#pragma once

#include "server/etcd/last_known.hpp"

#include "resources/store/store.hpp"

#include <set>

namespace atomix::server::etcd {

/// kubeadm 1.34 needs this version, and Kubernetes uses progress requests from 3.5.13 on. Patroni
/// reads each part as a number.
inline constexpr const char* server_version = "3.5.24";

class cluster_service {
 public:
  cluster_service(backend& cluster, last_known& known) : backend_(cluster), known_(known) {}

  /// Publishes the URL of this member, and again if another server has overwritten it.
  void tick(std::uint64_t now_ms);
  /// False after three election timeouts without a leader.
  [[nodiscard]] bool has_leader() const { return has_leader_; }

  void list_members(call& c, const api::Empty& request);
  void status(call& c, const api::Empty& request);
  void move_leader(call& c, const api::MoveLeaderRequest& request);
  void alarm(call& c, const api::AlarmRequest& request);
  void version(call& c, const api::Empty& request);
  void health(call& c, const api::Empty& request);
  void health_without_space(call& c, const api::Empty& request);
  void health_without_leader(call& c, const api::Empty& request);
  void liveness(call& c, const api::Empty& request);
  void readiness(call& c, const api::Empty& request);
  void readiness_for_local_reads(call& c, const api::Empty& request);
  void readiness_as_voter(call& c, const api::Empty& request);
  void check_serving(call& c, const api::ServiceName& request);
  void watch_serving(call& c, const api::ServiceName& request);

 private:
  /// Returns a function that answers the call with `send`. If it is not called within an election
  /// timeout, the call is answered anyway.
  [[nodiscard]] std::function<void()> soon(call& c, void (cluster_service::*send)(call&));
  void send_members(call& c);
  void send_status(call& c);
  void send_alarms(call& c);
  static void send_health(call& c, const std::string& trouble);
  void confirm(call& c);
  void remove_former_members();
  void report_serving(call& c, int reported);
  [[nodiscard]] api::Serving serving() const;
  [[nodiscard]] bool is_the_member() const;
  [[nodiscard]] bool is_serving() const { return has_leader_ && is_published_; }

  backend& backend_;
  last_known& known_;
  future<store_revision> publication_ = ready_future<store_revision>(absl::UnavailableError(""));
  // The names of the members when the published URLs of all other names were last removed.
  const std::shared_ptr<std::set<std::string>> tidied_for_ =
      std::make_shared<std::set<std::string>>();
  bool is_published_ = false;
  std::uint64_t next_attempt_ms_ = 0;
  std::optional<std::uint64_t> leader_seen_ms_;
  bool has_leader_ = true;
  std::map<call*, std::pair<std::weak_ptr<call>, std::shared_ptr<void>>> transfers_;
};

}  // namespace atomix::server::etcd

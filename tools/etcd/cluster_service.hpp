// SPDX-License-Identifier: Apache-2.0
/// \file Members, status and health. Members publish their client URLs in a second store.
#pragma once

#include "resources/store/store.hpp"

#include <set>

#include "tools/etcd/backend.hpp"

namespace atomix::tools::etcd {

class cluster_service {
 public:
  explicit cluster_service(backend& cluster);

  /// Publishes the URL of this member, and again if another server has overwritten it.
  void tick(std::uint64_t now_ms);
  /// False after three election timeouts without one.
  [[nodiscard]] bool has_leader() const { return has_leader_; }

  void list_members(call& c, const api::Empty& request);
  void status(call& c, const api::Empty& request);
  void move_leader(call& c, const api::MoveLeaderRequest& request);
  void alarm(call& c, const api::AlarmRequest& request);
  void version(call& c, const api::Empty& request);
  void health(call& c, const api::Empty& request);
  void health_without_leader(call& c, const api::Empty& request);
  void liveness(call& c, const api::Empty& request);
  void readiness(call& c, const api::Empty& request);
  void check_serving(call& c, const api::Empty& request);
  void watch_serving(call& c, const api::Empty& request);

 private:
  void confirm(call& c);
  void remove_former_members();
  void report_serving(call& c, int reported);
  [[nodiscard]] api::Serving serving() const;
  [[nodiscard]] bool is_the_member() const;
  [[nodiscard]] bool is_serving() const { return has_leader_ && is_published_; }

  backend& backend_;
  const std::shared_ptr<invoker> reads_;
  future<store_revision> publication_ = ready_future<store_revision>(absl::UnavailableError(""));
  // The members at the last time when no URL of another one was published.
  const std::shared_ptr<std::set<std::string>> tidied_for_ =
      std::make_shared<std::set<std::string>>();
  bool is_published_ = false;
  std::uint64_t next_attempt_ms_ = 0;
  std::optional<std::uint64_t> leader_seen_ms_;
  bool has_leader_ = true;
  std::map<call*, std::pair<std::weak_ptr<call>, std::shared_ptr<void>>> transfers_;
};

}  // namespace atomix::tools::etcd

// SPDX-License-Identifier: Apache-2.0
/// \file The queries of one stream of watchers. They are repeated through outages.
#pragma once

#include "server/etcd/backend.hpp"

#include <vector>

namespace atomix::server::etcd {

/// This object lives as long as its call is open. After that, no receiver is called.
class watch_queries {
 public:
  using answer = absl::StatusOr<kv::Changed>;
  using receiver = std::function<void(answer&)>;

  watch_queries(backend& cluster, call& c) : backend_(cluster), call_(c) {}

  /// Sends `query` to the leader, with the rights of `principal`, or else with those of this
  /// member.
  void ask_leader(
      const std::optional<std::string>& principal,
      const kv::Changes& query,
      consistency level,
      const receiver& use);
  /// Like `ask_leader`, but this member answers if the leader has not within an election timeout,
  /// and if it has the revision that the query begins with.
  void ask_anybody(
      const std::optional<std::string>& principal,
      const kv::Changes& query,
      consistency level,
      const receiver& use);

 private:
  struct question {
    std::optional<std::string> principal;
    kv::Changes query;
    consistency level = consistency::atomic;
    receiver use;  // null once the question is answered
  };
  using shared_question = std::shared_ptr<question>;

  void send_to_leader(const shared_question& asked);
  void send_to_member(const shared_question& asked);

  backend& backend_;
  call& call_;
  // Questions for this member if the leader is late.
  std::vector<std::weak_ptr<question>> for_member_;
};

}  // namespace atomix::server::etcd

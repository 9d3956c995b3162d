// SPDX-License-Identifier: Apache-2.0
/// \file The fault `reused-address`: new connections to the leader's address reach a cluster of the
/// same name. A client that has only been told that address by a member must open no session there.
#pragma once

#include "actors/rules/core_observer.hpp"
#include "sim/service/operator/context/extra_server.hpp"
#include "sim/service/operator/context/operator_context.hpp"
#include "sim/service/operator/context/standalone_client.hpp"

#include <memory>
#include <optional>

namespace atomix::sim {

class reused_address final : private actors::core_observer {
 public:
  explicit reused_address(operator_context& context) : context_(context) {}

  void begin(const fault& f);

 private:
  void start_stranger(const fault& f, std::size_t leader);
  // These two observe the other cluster.
  void stepped(const raft::core& /*after*/, const raft::input& /*in*/, const raft::effects& /*out*/)
      override {}
  void applied(node_id node, const actors::applied_state& now) override;

  operator_context& context_;
  std::optional<host_id> client_host_;
  std::unique_ptr<extra_server> stranger_;
  std::unique_ptr<standalone_client> client_;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file A client that the servers may refuse. It has a process of its own on the operator's host,
/// so that refusals of the operator's other requests stay violations.
#pragma once

#include "actors/session/session.hpp"
#include "sim/operator/context/operator_context.hpp"
#include "sim/operator/context/response_filter.hpp"

#include <algorithm>
#include <memory>
#include <string>

namespace atomix::sim {

/// Returns session options within the limits of that cluster.
[[nodiscard]] inline actors::session_options client_options_for(const cluster& servers) {
  actors::session_options options;
  for (const actors::member& m : servers.members())
    options.servers.push_back(m.address);
  options.outstanding_max =
      std::min<std::uint64_t>(options.outstanding_max, servers.options().sessions.replies_max);
  options.outstanding_bytes_max = servers.options().calls_bytes_max;
  return options;
}

class standalone_client {
 public:
  standalone_client(operator_context& context, const actors::session_options& options)
      : standalone_client(context, options, context.host(), operator_name, {}) {}
  /// Runs the client on another host, whose lane is `lane`. `principal` is empty for the usual one.
  standalone_client(
      operator_context& context,
      const actors::session_options& options,
      host_id host,
      const std::string& lane,
      const std::string& principal)
      : process_(context.world, lane, local_clock{}),
        port_(context.network.attach(host, process_.id())) {
    if (!principal.empty()) port_->show({principal});
    context.network.expect_refusals(process_.id());
    actors::world where;
    where.network = &filter_;
    where.timer = process_.timer();
    where.seed = context.world.chance_of_life(process_.id(), "client").next();
    session_ = actors::start_session(process_.system(), where, options);
  }
  standalone_client(const standalone_client&) = delete;
  standalone_client& operator=(const standalone_client&) = delete;
  ~standalone_client() {
    port_->detach_now(true);
    process_.kill();
  }

  [[nodiscard]] const actors::session& session() const { return *session_; }
  /// For handles.
  [[nodiscard]] const std::shared_ptr<actors::session>& shared_session() const { return session_; }
  /// Replaces the client's certificate. Call it before the world runs.
  void show(const certificate& own) { port_->show(own); }
  [[nodiscard]] response_filter& filter() { return filter_; }

 private:
  process process_;
  std::unique_ptr<endpoint> port_;
  response_filter filter_{*port_};
  std::shared_ptr<actors::session> session_;
};

}  // namespace atomix::sim

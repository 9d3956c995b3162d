// SPDX-License-Identifier: Apache-2.0
/// \file A client that the servers may refuse. It has a process of its own on the operator's host,
/// so that refusals of the operator's other requests stay violations.
#pragma once

#include "actors/session/session.hpp"
#include "sim/service/operator/context/operator_context.hpp"
#include "sim/service/operator/context/response_filter.hpp"

#include <algorithm>
#include <memory>
#include <string>

namespace atomix::sim {

/// Returns session options within the limits of that cluster.
[[nodiscard]] inline actors::session_options client_options_for(const cluster& servers) {
  actors::session_options options;
  options.servers = servers.addresses();
  options.outstanding_max =
      std::min<std::uint64_t>(options.outstanding_max, servers.options().sessions.replies_max);
  options.outstanding_bytes_max = servers.options().calls_bytes_max;
  return options;
}

class standalone_client {
 public:
  /// `principal` is empty for the usual one. `host` is the operator's if absent. The client has no
  /// session until `open`.
  explicit standalone_client(
      operator_context& context, std::optional<host_id> host, const std::string& principal = {})
      : process_(
            context.world,
            host ? context.network.paths().name_of(*host) : operator_name,
            local_clock{}),
        port_(context.network.attach(host ? *host : context.host(), process_.id())),
        seed_(context.world.rng_of_life(process_.id(), "client").next()) {
    if (!principal.empty()) port_->show({principal});
    context.cluster.traffic().expect_refusals(process_.id());
  }
  standalone_client(
      operator_context& context,
      const actors::session_options& options,
      const std::string& principal = {},
      std::optional<host_id> host = {})
      : standalone_client(context, host, principal) {
    open(options);
  }
  standalone_client(const standalone_client&) = delete;
  standalone_client& operator=(const standalone_client&) = delete;
  ~standalone_client() { end(); }

  void open(const actors::session_options& options) {
    actors::world where;
    where.network = &filter_;
    where.timer = process_.timer();
    where.seed = seed_;
    session_ = actors::start_session(process_.system(), where, options);
  }
  /// Kills the client's process. Its handles may live on.
  void end() {
    if (!std::exchange(has_ended_, true)) port_->detach_now(true);
    process_.kill();
  }

  [[nodiscard]] process_id id() const { return process_.id(); }
  [[nodiscard]] net::transport& network() const { return *port_; }
  [[nodiscard]] const actors::session& session() const { return *session_; }
  /// For handles.
  [[nodiscard]] const std::shared_ptr<actors::session>& shared_session() const { return session_; }
  /// Replaces the client's certificate. Call it before the world runs.
  void show(const certificate& own) { port_->show(own); }
  [[nodiscard]] response_filter& filter() { return filter_; }

 private:
  process process_;
  std::unique_ptr<endpoint> port_;
  std::uint64_t seed_;
  bool has_ended_ = false;
  response_filter filter_{*port_};
  std::shared_ptr<actors::session> session_;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file The hosts of the clients of a simulated cluster, and their sessions.
#pragma once

#include "actors/rules/replica_setup.hpp"
#include "sim/service/cluster/client_hosts.hpp"
#include "sim/service/cluster/cluster_options.hpp"
#include "sim/service/wire/wire_observer.hpp"
#include "sim/world/hosts/simulated_host.hpp"

#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

class client_pool final : public client_hosts {
 public:
  /// Keeps references to `options` and to `servers`, whose addresses may change.
  client_pool(const cluster_options& options, const std::vector<actors::member>& servers)
      : options_(options), servers_(servers) {}

  /// Requires: the servers have their hosts, so that those of the clients come after them.
  void start(world& w, network& n, wire_observer& traffic);
  [[nodiscard]] simulated_host& host_of(std::size_t i) const { return clients_[i]->box; }
  [[nodiscard]] actors::session_options session_options(bool is_first_session) const;
  /// The session of client `i`; none if it has none.
  [[nodiscard]] session_id session_of(std::size_t i) const;
  /// Whether a client knows only some replicas, this one among them, and has not met the cluster
  /// yet. If the replica moved or were lost, nothing could tell that client where the cluster is.
  [[nodiscard]] bool depends_on(std::size_t replica) const;
  /// Whether client `i` is waiting for its session to open.
  [[nodiscard]] bool is_connecting(std::size_t i) const;

  [[nodiscard]] std::size_t clients() const override { return clients_.size(); }
  void on_host(std::size_t i, const host_work& work) override {
    work(host_of(i).system(), clients_[i]->actor_world);
  }
  [[nodiscard]] std::shared_ptr<actors::session> open_session(std::size_t i) override;
  [[nodiscard]] bool reopens_sessions(std::size_t /*i*/) const override {
    return options_.clients_reopen != 0;
  }
  [[nodiscard]] process_id process_of_client(std::size_t i) const override {
    return host_of(i).id();
  }
  [[nodiscard]] const std::string& name_of_client(std::size_t i) const override {
    return host_of(i).name();
  }
  [[nodiscard]] std::uint64_t shown_to_client(std::size_t i) const override {
    return host_of(i).clock_ms();
  }
  [[nodiscard]] bool is_behind(std::size_t i) const override { return !host_of(i).is_responsive(); }

 private:
  struct client_state {
    simulated_host box;
    actors::world actor_world = {};
    std::uint64_t sessions = 0;
    std::weak_ptr<actors::session> newest = {};
  };

  [[nodiscard]] std::vector<net::address> known_servers(bool is_first_session) const;

  const cluster_options& options_;
  const std::vector<actors::member>& servers_;
  std::vector<std::unique_ptr<client_state>> clients_;
  handshakes* greetings_ = nullptr;  // null until `start`
};

}  // namespace atomix::sim

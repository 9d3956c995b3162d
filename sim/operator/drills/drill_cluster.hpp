// SPDX-License-Identifier: Apache-2.0
/// \file The servers and clients of a drill, on the operator's host. After a violation the world
/// stands still, and all waits fail at once.
#pragma once

#include "sim/operator/context/extra_server.hpp"
#include "sim/operator/context/standalone_client.hpp"

#include "resources/handle/future.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

/// The name of the violations that drills report.
inline constexpr const char* drill_check = "scripted drill";

class drill_cluster {
 public:
  using adjustment = std::function<void(actors::replica_setup&)>;
  using disk_source = std::function<std::unique_ptr<disk>(const actors::replica_setup&)>;

  explicit drill_cluster(operator_context& context);

  [[nodiscard]] operator_context& context() const { return context_; }
  /// Sets the delay of all links between the drill's servers and clients. They lose nothing.
  void set_delay(sim_duration one_way) const;

  // Servers.
  /// Returns default options with a new address, and a list of members that names only this server.
  [[nodiscard]] actors::replica_setup setup_for(const std::string& name) const;
  /// Starts the members t1, t2, ..., and waits for a leader. Without `disk_for` their disks are
  /// empty. Returns false after a violation.
  [[nodiscard]] bool found(
      std::size_t size, const adjustment& adjust = nullptr, const disk_source& disk_for = nullptr);
  /// Waits for a leader, which is `leader()` from then on. Returns false after a violation.
  [[nodiscard]] bool await_leader();
  /// Starts one more server. If `media` is null, its disk is empty.
  extra_server& start(const actors::replica_setup& setup, std::unique_ptr<disk> media = nullptr);
  /// The member that led first, or at the last `await_leader`.
  [[nodiscard]] extra_server& leader() const { return member(0); }
  /// Returns member `i`, counted from `leader()`.
  [[nodiscard]] extra_server& member(std::size_t i) const;
  [[nodiscard]] const std::vector<net::address>& addresses() const { return addresses_; }

  // Clients. These let the world run.
  /// Starts a client, and returns when its session is open or refused.
  [[nodiscard]] standalone_client& start_client(actors::session_options options);
  /// Like `start_client`, but returns a session that outlasts the drill.
  [[nodiscard]] std::shared_ptr<actors::session> connect(actors::session_options options = {});
  /// Sends the request, and returns the answer or why the connection has ended.
  [[nodiscard]] absl::StatusOr<wire::Response> ask(
      actors::member_connection& over, const wire::Request& request) const;
  template <class T>
  [[nodiscard]] result_t<T> finish(const future<T>& call) const {
    if (wait_until([&call] { return call.is_ready(); })) return call.get();
    return absl::DeadlineExceededError("the drill got no answer");
  }
  /// Waits until `holds` is true. Returns false if it is not after 20 s.
  [[nodiscard]] bool wait_until(const condition& holds) const;

 private:
  void fail(const char* sentence) const;

  operator_context& context_;
  std::vector<std::unique_ptr<extra_server>> servers_;  // the members first
  std::vector<net::address> addresses_;                 // of the members
  std::size_t leader_ = 0;
  std::vector<std::unique_ptr<standalone_client>> clients_;
};

}  // namespace atomix::sim

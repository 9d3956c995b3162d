// SPDX-License-Identifier: Apache-2.0
/// \file The servers and clients of a scripted drill, on the operator's host, and the comparison of
/// outcomes with the script. After a violation the world stands still, and all waits fail at once.
#pragma once

#include "sim/operator/context/extra_server.hpp"
#include "sim/operator/context/refused_client.hpp"

#include "resources/handle/future.hpp"

#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <vector>

namespace atomix::sim {

class drill_cluster {
 public:
  using adjustment = std::function<void(actors::replica_setup&)>;

  explicit drill_cluster(operator_context& context);

  [[nodiscard]] operator_context& context() const { return context_; }
  /// Of all links between its servers and clients, which lose nothing.
  void set_delay(sim_duration one_way) const;

  // Servers.
  /// Default options, a new address, and only itself in its list of members.
  [[nodiscard]] actors::replica_setup setup_for(const std::string& name) const;
  /// A directory that a program of format 1 has set up.
  [[nodiscard]] std::unique_ptr<disk> disk_of_format_1(const actors::replica_setup& setup) const;
  /// Starts the members t1, t2, ..., and waits for a leader. If they withhold format 2, their
  /// directories are of format 1. False after a violation.
  [[nodiscard]] bool found(std::size_t size, const adjustment& adjust = nullptr);
  /// Waits for a leader, which is `leader()` from then on. False after a violation.
  [[nodiscard]] bool await_leader();
  /// Starts one more server. Null: its disk is empty.
  extra_server& start(const actors::replica_setup& setup, std::unique_ptr<disk> media = nullptr);
  /// The member that led first, or at the last `await_leader`.
  [[nodiscard]] extra_server& leader() const { return member(0); }
  /// Counted from that one.
  [[nodiscard]] extra_server& member(std::size_t i) const;
  [[nodiscard]] const std::vector<net::address>& addresses() const { return addresses_; }

  // Clients. These let the world run.
  /// Returns when its session is open or refused.
  [[nodiscard]] refused_client& start_client(actors::session_options options);
  /// The same, for a session that outlasts the drill.
  [[nodiscard]] std::shared_ptr<actors::session> connect(actors::session_options options = {});
  /// To the leader.
  [[nodiscard]] std::unique_ptr<actors::member_connection> dial() const;
  /// The answer, or why the connection has ended.
  [[nodiscard]] absl::StatusOr<wire::Response> ask(
      actors::member_connection& over, const wire::Request& request) const;
  [[nodiscard]] absl::StatusOr<wire::Response> ask(const wire::Request& request) const {
    return ask(*dial(), request);
  }
  /// A command or query without a handle.
  [[nodiscard]] absl::StatusOr<outcome> call(
      invoker& session, const resource_name& resource, std::string operation, bool is_query) const;
  [[nodiscard]] member_status status(const status_scope& scope = {}) const;
  /// Lets the leader take a snapshot of all that it has committed. Returns its first part.
  [[nodiscard]] wire::SnapshotPart ask_for_snapshot() const;
  template <class T>
  [[nodiscard]] result_t<T> finish(const future<T>& call) const {
    if (wait_until([&call] { return call.is_ready(); })) return call.get();
    return absl::DeadlineExceededError("the drill got no answer");
  }
  /// The call must succeed.
  template <class T>
  T value_of(const char* what, const future<T>& call) const {
    const result_t<T> result = finish(call);
    if constexpr (std::is_void_v<T>) {
      expect_ok(what, result);
    } else {
      expect_ok(what, result.status());
      return result.value_or(T{});
    }
  }
  /// False if it does not hold after 20 s.
  [[nodiscard]] bool wait_until(const condition& holds) const;

  // Each reports a violation if the outcome is not as expected.
  void expect(const char* rule, bool holds) const;
  void expect_soon(const char* rule, const condition& holds) const;
  void expect_ok(const char* what, const absl::Status& got) const;
  /// Its message contains `words`.
  void expect_error(
      const char* what, const absl::Status& got, absl::StatusCode code, const char* words) const;
  void expect_text(const char* what, const std::string& got, const std::string& wanted) const;
  void expect_words(const char* what, const std::string& got, const std::string& words) const;
  void expect_logged(const extra_server& by, const std::string& words) const;
  /// By the status of its members, which may ask twice.
  void expect_healthy() const;
  /// The status of `servers` has this problem ("silent t2"), with these words in its sentence. The
  /// cluster survives no further failure.
  void expect_problem(
      const std::vector<net::address>& servers,
      const std::string& problem,
      const std::string& words) const;

 private:
  void fail(const std::string& sentence) const;

  operator_context& context_;
  std::vector<std::unique_ptr<extra_server>> servers_;  // the members first
  std::vector<net::address> addresses_;                 // of the members
  std::size_t leader_ = 0;
  std::vector<std::unique_ptr<refused_client>> clients_;
};

}  // namespace atomix::sim

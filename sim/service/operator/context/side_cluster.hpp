// SPDX-License-Identifier: Apache-2.0
/// \file The servers and clients of a drill or an audit, on the operator's host. Their links lose
/// nothing. After a violation the world stands still, and all waits fail at once.
#pragma once

#include "sim/service/operator/context/extra_server.hpp"
#include "sim/service/operator/context/standalone_client.hpp"

#include "resources/handle/future.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* drill_check = "scripted drill";

class side_cluster {
 public:
  using adjustment = std::function<void(actors::replica_setup&)>;
  using disk_source = std::function<std::unique_ptr<disk>(const actors::replica_setup&)>;

  /// Violations of the expectations below are reported as `check`.
  explicit side_cluster(
      operator_context& context, const char* name = "drill", const char* check = drill_check);

  [[nodiscard]] operator_context& context() const { return context_; }
  [[nodiscard]] sim_time now() const { return context_.world.now(); }
  [[nodiscard]] bool goes_on() const { return !context_.world.halted(); }
  /// Sets the delay of all links between the servers and clients. With `is_fine`, waits end as
  /// exactly.
  void set_delay(sim_duration one_way, bool is_fine = false);

  // Servers.
  /// Returns default options with a new address, and a list of members that names only this server.
  [[nodiscard]] actors::replica_setup setup_for(const std::string& name) const;
  /// Starts the members t1, t2, ... Without `disk_for` their disks are empty.
  void start_members(
      std::size_t size,
      const adjustment& adjust,
      const disk_source& disk_for = nullptr,
      actors::core_observer* observer = nullptr);
  /// Starts the members, and waits for a leader. Returns false after a violation.
  [[nodiscard]] bool found(
      std::size_t size, const adjustment& adjust = nullptr, const disk_source& disk_for = nullptr) {
    start_members(size, adjust, disk_for);
    return await_leader();
  }
  /// Waits for a leader, which is `leader()` from then on. Returns false after a violation.
  [[nodiscard]] bool await_leader();
  /// Starts one more server. If `media` is null, its disk is empty.
  extra_server& start(
      const actors::replica_setup& setup,
      std::unique_ptr<disk> media = nullptr,
      actors::core_observer* observer = nullptr);
  /// The member that led first, or at the last `await_leader`.
  [[nodiscard]] extra_server& leader() const { return member(0); }
  /// Returns member `i`, counted from `leader()`.
  [[nodiscard]] extra_server& member(std::size_t i) const {
    return *servers_[(leader_ + i) % size()];
  }
  [[nodiscard]] std::size_t size() const { return addresses_.size(); }
  /// Returns the running leader with the highest term, counted like `member`.
  [[nodiscard]] std::optional<std::size_t> present_leader() const;
  [[nodiscard]] const std::vector<net::address>& addresses() const { return addresses_; }

  // Clients. These let the world run.
  /// Starts a client, and returns when its session is open or refused.
  [[nodiscard]] standalone_client& start_client(actors::session_options options);
  /// Like `start_client`, but returns a session that outlasts the drill.
  [[nodiscard]] std::shared_ptr<actors::session> connect(actors::session_options options = {});
  /// Sends the request, and returns the answer or why the connection has ended. `on_answer` runs
  /// when the answer arrives, and `meanwhile` before.
  [[nodiscard]] absl::StatusOr<wire::Response> ask(
      actors::member_connection& over,
      const wire::Request& request,
      const std::function<void(const wire::Response&)>& on_answer = nullptr,
      const std::function<void()>& meanwhile = nullptr) const;
  template <class T>
  [[nodiscard]] result_t<T> finish(const future<T>& call) const {
    if (wait_until([&call] { return call.is_ready(); })) return call.get();
    return absl::DeadlineExceededError("there is no answer");
  }
  /// Waits until `holds` is true. Returns false if it is not after `limit`.
  [[nodiscard]] bool wait_until(const condition& holds, sim_duration limit) const;
  [[nodiscard]] bool wait_until(const condition& holds) const {
    return wait_until(holds, (fine_step_ == 0 ? 20 : 10) * second);
  }

  // Expectations.
  void report(const char* check, const std::string& sentence) const {
    context_.report(check, "in the " + name_ + ", " + sentence);
  }
  void expect(const std::string& rule, bool holds) const {
    if (!holds) report(check_, "it is not true that " + rule);
  }
  /// Expects a status with this code whose message contains `words`.
  void expect_status(
      const char* what,
      const absl::Status& got,
      absl::StatusCode code = absl::StatusCode::kOk,
      const char* words = "") const;
  /// Waits for the call, which must succeed, and returns its value.
  template <class T>
  T value_of(const future<T>& call, const char* what = "a call without a fault")
      const {  // NOLINT(modernize-use-nodiscard)
    const result_t<T> result = finish(call);
    if constexpr (std::is_void_v<T>) {
      expect_status(what, result);
    } else {
      expect_status(what, result.status());
      return result.value_or(T{});
    }
  }

 private:
  operator_context& context_;
  std::string name_;
  const char* check_;
  sim_duration fine_step_ = 0;
  std::vector<std::unique_ptr<extra_server>> servers_;  // the members first
  std::vector<net::address> addresses_;                 // of the members
  std::size_t leader_ = 0;
  std::vector<std::unique_ptr<standalone_client>> clients_;
};

}  // namespace atomix::sim

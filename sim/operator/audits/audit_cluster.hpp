// SPDX-License-Identifier: Apache-2.0
/// \file The servers and clients of an audit. Their links lose nothing, so all trouble has a known
/// cause. After a violation the world stands still, and all waits fail at once.
#pragma once

#include "sim/operator/audits/audit_client.hpp"
#include "sim/operator/audits/commit_record.hpp"
#include "sim/operator/context/extra_server.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

/// Prefixes of names. The rule of a client for the first one changes; it may always write the
/// second one.
inline constexpr const char* shared_prefix = "shared/";
inline constexpr const char* free_prefix = "free/";

/// The time for a few messages and syncs, and for a client's callbacks.
inline constexpr sim_duration time_to_tell = 150 * millisecond;

class audit_cluster {
 public:
  audit_cluster(operator_context& context, prng chance);

  /// Starts the servers and the clients. Returns false after a violation.
  [[nodiscard]] bool start();
  /// Kills the clients, before their handles are destroyed.
  void end_clients();

  [[nodiscard]] operator_context& context() const { return context_; }
  [[nodiscard]] sim_time now() const { return context_.world.now(); }
  [[nodiscard]] bool goes_on() const { return !context_.world.halted(); }
  [[nodiscard]] bool has_rules() const { return has_rules_; }
  [[nodiscard]] const commit_record& committed() const { return committed_; }

  // Servers.
  [[nodiscard]] std::size_t size() const { return servers_.size(); }
  [[nodiscard]] extra_server& server(std::size_t i) { return servers_[i % size()]; }
  /// Returns the position of the running leader with the highest term.
  [[nodiscard]] std::optional<std::size_t> leader() const;
  [[nodiscard]] extra_server& leading_server() { return server(leader().value_or(0)); }
  /// Starts the servers that do not run, and waits until all follow one leader.
  void recover();
  void set_sync_time(sim_duration time);

  // Clients.
  /// Returns an administrator, whose session outlasts the audit.
  [[nodiscard]] audit_client& auditor() const { return *auditor_; }
  /// Returns the clients that are open, or were closed in this round.
  [[nodiscard]] const std::vector<audit_client*>& clients() const { return clients_; }
  /// Requires: some client is open.
  [[nodiscard]] audit_client& any_client(prng& chance) const;
  void set_cut_off(const audit_client& client, bool is_cut_off) const;
  /// Returns when the rule is in force.
  void set_level(audit_client& client, access_level level);

  // Rounds.
  /// Replaces closed clients, and forgets what was done to the others.
  void begin_round();
  void note_deletion() { has_deletion_ = true; }
  [[nodiscard]] bool has_deletion() const { return has_deletion_; }
  void note_outage_of_all() const;
  /// Reports an error of a call that nothing in this round explains.
  void check_error(const audit_client& client, const char* call, const absl::Status& error) const;

  // These let the world run.
  void wait(sim_duration time) const;
  [[nodiscard]] bool wait_until(const condition& holds, sim_duration limit = 10 * second) const;
  /// Waits for a random time: from one message to several commands, and often not at all.
  void pause(prng& chance) const;
  template <class T>
  [[nodiscard]] result_t<T> finish(const future<T>& call) const {
    if (wait_until([&call] { return call.is_ready(); })) return call.get();
    return absl::DeadlineExceededError("the audit got no answer");
  }
  /// Waits for the call and returns its value. An error is a violation.
  template <class T>
  T value_of(const future<T>& call) const {  // NOLINT(modernize-use-nodiscard)
    const result_t<T> result = finish(call);
    if constexpr (std::is_void_v<T>) {
      expect_success(result);
    } else {
      expect_success(result.status());
      return result.value_or(T{});
    }
  }
  /// Sends `request` on a new connection. `on_answer` runs when the answer arrives, and `meanwhile`
  /// before.
  [[nodiscard]] absl::StatusOr<wire::Response> ask(
      const audit_client& by,
      const extra_server& server,
      const wire::Request& request,
      const std::function<void(const wire::Response&)>& on_answer = nullptr,
      const std::function<void()>& meanwhile = nullptr) const;
  /// Returns the sessions as the leader lists them.
  [[nodiscard]] std::vector<session_info> sessions(session_id after = {});

  void report(const char* check, const std::string& sentence) const;

 private:
  void start_servers();
  [[nodiscard]] host_id add_host(std::size_t number) const;
  audit_client& add_client(host_id host);
  [[nodiscard]] actors::session_options options_with(std::uint64_t timeout_ms) const;
  void expect_success(const absl::Status& how) const;

  operator_context& context_;
  prng chance_;
  const bool has_rules_ = chance_.chance(1, 2);
  const link_quality link_{(100 * microsecond) << chance_.below(4)};
  bool has_deletion_ = false;
  commit_record committed_;
  std::deque<extra_server> servers_;
  std::unique_ptr<audit_client> auditor_;
  std::deque<audit_client> all_clients_;
  std::vector<audit_client*> clients_;
};

}  // namespace atomix::sim

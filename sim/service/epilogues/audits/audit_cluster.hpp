// SPDX-License-Identifier: Apache-2.0
/// \file The side cluster of an audit, with clients that remember what was done to them in a round.
#pragma once

#include "sim/service/epilogues/audits/audit_client.hpp"
#include "sim/service/epilogues/audits/commit_record.hpp"
#include "sim/service/operator/context/side_cluster.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <vector>

namespace atomix::sim {

/// Prefixes of names. The rule of a client for the first one changes; it may always write the
/// second one.
inline constexpr const char* shared_prefix = "shared/";
inline constexpr const char* free_prefix = "free/";

/// The time for a few messages and syncs, and for a client's callbacks.
inline constexpr sim_duration time_to_tell = 150 * millisecond;

// The servers report to the record, so it is a base that outlives them.
class audit_cluster : private commit_record, public side_cluster {
 public:
  audit_cluster(operator_context& context, prng rng);

  /// Starts the servers and the clients. Returns false after a violation.
  [[nodiscard]] bool start();
  /// Kills the clients, before their handles are destroyed.
  void end_clients();

  [[nodiscard]] bool has_rules() const { return has_rules_; }
  [[nodiscard]] const commit_record& committed() const { return *this; }

  // Servers.
  [[nodiscard]] extra_server& leading_server() const {
    return member(present_leader().value_or(0));
  }
  /// Starts the servers that do not run, and waits until all follow one leader.
  void recover();
  void set_sync_time(sim_duration time);

  // Clients.
  /// Returns an administrator, whose session outlasts the audit.
  [[nodiscard]] audit_client& auditor() const { return *auditor_; }
  /// Returns the clients that are open, or were closed in this round.
  [[nodiscard]] const std::vector<audit_client*>& clients() const { return clients_; }
  /// Requires: some client is open.
  [[nodiscard]] audit_client& any_client(prng& rng) const;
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
  void wait(sim_duration time) const { context().wait(time, time); }
  /// Waits for a random time: from one message to several commands, and often not at all.
  void pause(prng& rng) const;
  /// Sends `request` on a new connection of the client.
  [[nodiscard]] absl::StatusOr<wire::Response> ask(
      const audit_client& by,
      const extra_server& server,
      const wire::Request& request,
      const std::function<void(const wire::Response&)>& on_answer = nullptr,
      const std::function<void()>& meanwhile = nullptr) const {
    actors::member_connection connection{by.network(), server.setup().listen};
    return side_cluster::ask(connection, request, on_answer, meanwhile);
  }
  /// Returns the sessions as the leader lists them.
  [[nodiscard]] std::vector<session_info> sessions(session_id after = {});

 private:
  [[nodiscard]] host_id add_host(std::size_t number) const;
  audit_client& add_client(host_id host);
  [[nodiscard]] actors::session_options options_with(std::uint64_t timeout_ms) const;

  prng rng_;
  const bool has_rules_ = rng_.chance(1, 2);
  const link_quality link_{(100 * microsecond) << rng_.below(4)};
  bool has_deletion_ = false;
  std::unique_ptr<audit_client> auditor_;
  std::deque<audit_client> all_clients_;
  std::vector<audit_client*> clients_;
};

}  // namespace atomix::sim

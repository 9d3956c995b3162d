// SPDX-License-Identifier: Apache-2.0
/// \file The cluster as a simulated etcd port sees it. Calls to the store go to the client's
/// session, and are shown to the checks. Members, passwords and refusals by a rule are made up.
#pragma once

#include "server/etcd/backend.hpp"
#include "server/etcd/logins/credentials.hpp"
#include "sim/service/workload/workload.hpp"

#include <map>
#include <set>

namespace atomix::simulated_etcd {

namespace api = server::etcd::api;
namespace kv = resources::store::proto;

/// An operation that the port has sent to its store.
struct store_exchange {
  std::string operation;
  std::optional<consistency> level;  ///< absent: a command
  bool is_for_caller = true;         ///< else it has the rights of the member
  std::function<bool()> is_withdrawn = nullptr;
  std::optional<absl::StatusOr<outcome>> reply = {};

  /// Returns the decoded operation; nothing if it has another type.
  template <class Operation>
  [[nodiscard]] std::optional<Operation> as() const {
    using resources::store::operations;
    using std::is_same_v;
    constexpr bool is_query = is_same_v<Operation, kv::Scan> || is_same_v<Operation, kv::Changes>
                              || is_same_v<Operation, kv::GetUsage>;
    if constexpr (is_query || is_same_v<Operation, kv::Txn>) {
      if (level) return resources::decode_op_as<operations::queries, Operation>(operation);
    }
    if constexpr (!is_query) {
      if (!level) return resources::decode_op_as<operations::commands, Operation>(operation);
    }
    return std::nullopt;
  }
  /// Returns the decoded reply; nothing before it has come, or if it is an error.
  template <class Reply>
  [[nodiscard]] std::optional<Reply> answer() const {
    Reply parsed;
    if (!reply || !reply->ok() || !parsed.ParseFromString((*reply)->result)) return std::nullopt;
    return parsed;
  }
};
using store_exchanges = std::vector<std::shared_ptr<const store_exchange>>;

/// What the port knows at one moment.
struct port_knowledge {
  std::uint64_t clock_ms = 0;  ///< the time of the port's last tick
  bool reaches_leader = true;
  bool has_leader = true;  ///< the port has reached a leader within three election timeouts
  /// The last usage that the member has read.
  std::shared_ptr<const store_exchange> usage = nullptr;
};

/// Requires: owned by a shared pointer.
class port_cluster : public std::enable_shared_from_this<port_cluster> {
 public:
  static constexpr std::uint64_t election_timeout_ms = 400;
  static constexpr std::uint64_t term = 7;
  static constexpr const char* name = "cluster";
  static constexpr const char* leader = "member 0";
  static constexpr const char* principal = "user";  ///< the principal of all callers

  port_cluster(
      const sim::program_parts& client,
      std::shared_ptr<invoker> session,
      std::function<bool()> is_connected);

  [[nodiscard]] server::etcd::cluster_access access();
  [[nodiscard]] const std::vector<cluster_member>& members() const { return members_; }
  [[nodiscard]] const cluster_member& self() const { return members_.at(number_); }
  [[nodiscard]] static std::string url_of(const cluster_member& m) { return "http://" + m.address; }
  /// Returns direct access to the store, bypassing the port.
  [[nodiscard]] server::etcd::remote store() const { return {session_, server::etcd::store_name}; }
  /// Call these before and after the port's own tick.
  void begin_tick(std::uint64_t now_ms);
  void end_tick();
  [[nodiscard]] port_knowledge knowledge() const;

  /// Returns a list that collects all exchanges from now on, for as long as it lives.
  [[nodiscard]] std::shared_ptr<const store_exchanges> record();
  /// Whether an exchange has ever failed with an error for which etcd has this text.
  [[nodiscard]] bool has_failed_with(const std::string& text) const {
    return errors_.contains(text);
  }
  /// Returns the number of reads of this member's own state so far.
  [[nodiscard]] std::uint64_t local_reads() const { return local_reads_; }
  /// Returns the number of answers so far after which a reader of changes may skip to the current
  /// revision.
  [[nodiscard]] std::uint64_t gaps() const { return gaps_; }
  /// Returns the number of callers' open queries, except those that wait for a change.
  [[nodiscard]] std::size_t open_queries() const { return open_queries_; }
  [[nodiscard]] bool has_waits_for_room() const { return waits_for_room_ != 0; }
  /// Returns the number of callers' open exchanges.
  [[nodiscard]] std::size_t open_exchanges() const { return open_exchanges_; }
  /// Returns the member that the last transfer of the leadership has named.
  [[nodiscard]] const std::string& transferee() const { return transferee_; }

  /// Sets whether the callers lack an access rule.
  void deny(bool is_so) { is_denied_ = is_so; }
  [[nodiscard]] bool is_denied() const { return is_denied_; }

  /// Sets the principal's password. An empty one removes it.
  void set_password(const std::string& password);
  /// Whether the port has the last change of the password, or has none yet and so waits for it.
  [[nodiscard]] bool knows_password() const {
    return known_change_ == 0 || known_change_ == change_;
  }
  [[nodiscard]] bool has_told_passwords() const { return known_change_ != 0; }
  /// Returns the age of the port's passwords, by its own clock.
  [[nodiscard]] std::uint64_t age_of_passwords_ms() const {
    return known_change_ == 0 ? 0 : clock_ms_ - confirmed_ms_;
  }
  [[nodiscard]] bool has_confirmed_passwords_since(const port_knowledge& then) const {
    return confirmed_ms_ >= then.clock_ms;
  }
  [[nodiscard]] std::int64_t time_of_day_s() const;
  void skip_time_of_day(std::int64_t seconds) { skipped_s_ += seconds; }

  /// Calls `then` after the delay, unless this is gone.
  void after(sim::sim_duration delay, std::function<void()> then);
  [[nodiscard]] sim::sim_time now() const { return world_.now(); }
  void require(bool holds, const std::string& otherwise) const;

 private:
  class tap;

  void send(
      server::etcd::traffic kind, const resource_name& to, store_exchange sent, completion done);
  void check_rights(server::etcd::traffic kind, const store_exchange& sent) const;
  /// Returns an earlier reply, like a member that has not applied the last writes.
  [[nodiscard]] std::optional<outcome> stale_reply(
      server::etcd::traffic kind, const store_exchange& sent);
  void on_reply(const std::shared_ptr<const store_exchange>& ended);

  sim::world& world_;
  sim::findings& findings_;
  const sim::process_id process_;
  const std::string client_;
  const std::size_t number_;
  const std::shared_ptr<invoker> session_;
  const std::function<bool()> is_connected_;
  prng noise_;
  std::vector<cluster_member> members_;
  std::uint64_t clock_ms_ = 0;
  std::optional<std::uint64_t> leader_seen_ms_;

  std::vector<std::weak_ptr<store_exchanges>> records_;
  std::shared_ptr<const store_exchange> usage_;
  std::map<std::string, outcome> earlier_replies_;  // by operation
  std::set<std::string> errors_;
  std::uint64_t local_reads_ = 0;
  std::uint64_t gaps_ = 0;
  std::size_t open_queries_ = 0;
  std::size_t open_exchanges_ = 0;
  std::size_t waits_for_room_ = 0;
  std::string transferee_;
  bool is_denied_ = false;

  std::optional<server::etcd::stored_password> password_;
  std::uint64_t change_ = 1;
  std::uint64_t known_change_ = 0;
  std::uint64_t confirmed_ms_ = 0;
  const bool confirms_ = !world_.rng_for("confirmations of passwords").chance(1, 4);
  completion wants_passwords_;  // null: the port has not asked
  std::int64_t skipped_s_ = 0;
};

/// Returns etcd's error for this error of the store or its session.
[[nodiscard]] absl::Status etcd_error_for(const absl::Status& error);

}  // namespace atomix::simulated_etcd

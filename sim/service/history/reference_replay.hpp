// SPDX-License-Identifier: Apache-2.0
/// \file A reference implementation of the applier, as simple as possible: one entry at a time,
/// sessions and exactly-once by the book (thesis 6.3), a fresh machine per resource. It shares only
/// the machines with the replicas, and each built-in machine is compared with its specification
/// (`sim/service/resources/`).
#pragma once

#include "actors/rules/core_observer.hpp"
#include "sim/service/history/reference_rules.hpp"
#include "sim/service/resources/specified_machine.hpp"

#include "resources/host/machine_host.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/session.pb.h"

#include "raft/base/ids.hpp"
#include "raft/core/entry.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

/// A command that took effect (or was refused by the machine), and its answer.
struct reference_command {
  index_t index;
  std::string resource;
  std::string type;
  std::string operation;
  absl::StatusCode code = absl::StatusCode::kOk;
  std::string result;

  /// Whether the leader has refused it for the quota or the disks. `type` has the reason.
  [[nodiscard]] bool lacks_space() const { return resource == "-" && type.starts_with("[refused"); }
};

struct reference_event {
  index_t index;
  std::string resource;
  std::string event;
};

struct reference_session {
  std::uint64_t timeout_ms = 0;
  std::string principal;                    ///< empty without TLS
  std::vector<reference_command> commands;  ///< by sequence - 1
  std::vector<reference_event> events;
  index_t ended;                  ///< the index at which it ended; none: it is alive
  bool expired = false;           ///< it timed out, or a leader closed it as overdue
  bool let_go = false;            ///< it was ended because its client did not take its events
  index_t kept;                   ///< the last entry that kept it alive
  std::uint64_t kept_ms = 0;      ///< when that was sent, by its client's clock
  std::vector<index_t> given_up;  ///< the entries that let it expire; there may be several
};

class reference_replay {
 public:
  explicit reference_replay(resources::machine_registry machines = resources::builtin_machines())
      : registry_(std::move(machines)) {}

  /// Requires: `e` follows the entry before.
  void apply(const raft::entry& e);
  [[nodiscard]] index_t applied() const { return applied_; }
  /// Returns the answer that a query of the named resource gets now. A query without a type lists
  /// the resources.
  [[nodiscard]] resources::query_result query(
      session_id session,
      const std::string& name,
      const std::string& type,
      std::string_view operation);
  /// Has a query compared with a user's specification after each change of its resource. This is
  /// for queries that were refused: their place in the log is unknown.
  void compare_always(const std::string& name, session_id session, const std::string& operation);
  /// Returns a colon and `specified_machine::contrast`; nothing if the type is unknown.
  [[nodiscard]] std::string contrast(
      const resource_name& of,
      bool is_query,
      std::string_view operation,
      const specified_answer& told,
      const specified_answer& due) const;
  /// Whether `result` is right too, although `query` gives another one.
  [[nodiscard]] bool also_allows(
      const std::string& name, std::string_view operation, const std::string& result) {
    const resource* const r = find(name);
    return r != nullptr && r->machine.also_allows(operation, result);
  }
  /// Returns all revisions of the store.
  [[nodiscard]] const specified_keys& keys_of(const std::string& store);
  /// The earliest deadline of any session or resource, if no other entry comes.
  [[nodiscard]] std::optional<log_time> next_deadline() const;
  /// The earliest time of day that any resource awaits.
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const;
  /// The number of live sessions.
  [[nodiscard]] std::size_t living() const { return alive_.size(); }
  /// The hash of all machines, as in `actors::applied_state::resources`.
  [[nodiscard]] std::uint64_t hash_of_resources() const { return hash_of_resources_; }
  /// The first place where a machine was wrong: see `specified_machine::disagreement`.
  struct disagreement {
    index_t index;
    std::string resource;
    std::string check;
    std::string sentence;
  };
  [[nodiscard]] const std::optional<disagreement>& disagrees() const { return disagrees_; }
  [[nodiscard]] const reference_rules& rules() const { return rules_; }
  /// All sessions, including those that have ended.
  [[nodiscard]] const std::map<session_id, reference_session>& sessions() const {
    return sessions_;
  }

 private:
  struct live_session {
    std::uint64_t timeout_ms = 0;
    std::string token;
    log_time deadline;
    log_time due;           // when a leader closes it; only the first leader change extends this
    bool graced = false;    // that first leader change has happened
    bool expiring = false;  // nothing keeps it alive any more
  };
  struct resource {
    std::uint64_t number = 0;  // in order of creation
    std::string name;
    std::string type;
    specified_machine machine;
    std::set<session_id> users;
    std::vector<resources::task> tasks;  // of the present entry
    std::uint64_t hash_share = 0;
    bool deleted = false;
    bool is_provisional = false;  // only readers have used it
  };

  void turn_on(const std::set<std::string>& features);
  [[nodiscard]] resources::type_version version_of(const std::string& type) const;
  void tell_time_of_day(std::uint64_t ms);
  void expire();
  void keep(const log::KeepAlive& k);
  void end_session(session_id session);
  void close(const log::CloseSession& c);
  void open(const log::OpenSession& o);
  void carry_out(const log::Command& c);
  void perform(session_id session, const log::Command& c, reference_command& answer);
  /// Creates the command's resource. Returns null if the command already has its answer.
  [[nodiscard]] resource* create(
      session_id session, const log::Command& c, reference_command& answer);
  void remove(resource& r);
  // These five are defined in reference_replay_rules.cpp.
  [[nodiscard]] const std::string& principal_of(session_id session, const log::Command& c) const;
  /// `own` while the rules are not enforced in log order.
  [[nodiscard]] access_level level_of(session_id session, const log::Command& c) const;
  /// Whether the command is admitted only by rules for some keys of a store.
  [[nodiscard]] bool is_tenant(session_id session, const log::Command& c) const;
  [[nodiscard]] bool is_permitted(access_level level, const log::Command& c) const;
  void change_rules(resource& r, const reference_command& c);
  [[nodiscard]] resources::task task_of(session_id session, const log::Command& c) const;
  [[nodiscard]] bool touch(session_id session);
  void grant_grace();
  [[nodiscard]] resource* find(const std::string& name);
  [[nodiscard]] std::unique_ptr<resources::machine_host> make(const std::string& type) const;
  [[nodiscard]] resources::query_result list(const std::string& name) const;
  void run_machines();
  void run(resource& r);
  void publish(session_id to, reference_event event);
  void note(const std::string& name, const specified_machine& machine);

  resources::machine_registry registry_;
  // The features that are on; none: the log is of format 1.
  std::optional<std::set<std::string>> features_;
  std::map<session_id, live_session> alive_;
  std::map<session_id, reference_session> sessions_;
  std::vector<std::unique_ptr<resource>> resources_;  // in the order in which they were made
  std::map<std::string, std::map<std::string, session_id>> refused_queries_;  // by resource
  reference_rules rules_;
  std::uint64_t resources_made_ = 0;
  std::uint64_t used_revision_ = 0;  // the highest revision of any deleted store
  std::uint64_t hash_of_resources_ = 0;
  index_t applied_;
  log_time now_;
  std::optional<disagreement> disagrees_;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file One resource on one replica: a machine, its timers, and the decoding around it. Owned by
/// one resource actor; fed with batches in log order.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/holder.hpp"
#include "resources/machine/key_range.hpp"
#include "resources/state/state_reader.hpp"

#include "raft/base/ids.hpp"
#include "raft/base/shared_bytes.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::resources {

class state_slice;
class state_walk;

/// Index and log time of one applied entry.
struct clock_mark {
  index_t index;
  log_time time;
};

enum class task_kind : std::uint8_t {
  command,         ///< apply `operation` for `session`
  session_closed,  ///< `session` closed or expired
  deleted,         ///< the resource was deleted: nothing comes after this
  upgraded,        ///< `version` of its type is in force from here on
  revoked,         ///< `session` may no longer write
  restored,        ///< the cluster was restored; only if the host `follows_restores`
  /// The leader's clock showed `time_of_day_ms`; only if the host `hears_time_of_day`.
  time_of_day,
};

struct task {
  task_kind kind = task_kind::command;
  index_t index;
  session_id session;
  std::uint64_t sequence = 0;
  shared_bytes operation;
  type_version version = 0;
  std::shared_ptr<const std::string> tenant = {};  ///< see `commit_context`; null: none
  std::uint64_t time_of_day_ms = 0;
  /// For this and the next two, see `commit_context`.
  std::shared_ptr<const std::string> principal = {};
  std::uint64_t used_revision = 0;
  std::uint64_t session_salt = 0;
};

/// A run of the log as one resource sees it.
struct batch {
  /// All entries of the run, of every resource, in order, so that timers fire at the same index on
  /// every replica, however the log was cut into batches.
  std::shared_ptr<const std::vector<clock_mark>> clock;
  std::vector<task> tasks;     ///< those of this resource, by index
  bool shares_events = false;  ///< see `task_event::shared`
};

struct task_reply {
  index_t index;
  session_id session;
  std::uint64_t sequence = 0;
  absl::StatusCode code = absl::StatusCode::kOk;
  std::string error;
  std::string result;
};

struct task_event {
  index_t index;
  session_id to;
  std::string event;
  /// Used in place of `event` if the batch has `shares_events`. Consecutive equal events share
  /// their bytes.
  shared_bytes shared = {};
};

/// A call of a machine has thrown an exception.
struct machine_failure {
  index_t index;
  std::string text;
};

/// See `commit_context::touched`.
struct touched_key {
  std::string key;
  std::uint64_t position = 0;
};

struct batch_results {
  std::vector<task_reply> replies;        ///< by index
  std::vector<task_event> events;         ///< by index, then in the order published
  std::optional<log_time> next_deadline;  ///< earliest timer still set
  std::vector<machine_failure> failures = {};
  std::vector<touched_key> touched = {};
  std::uint64_t retired_revision = 0;  ///< see `commit_context::retire_revisions`
};

struct query_result {
  absl::StatusCode code = absl::StatusCode::kOk;
  std::string error;
  std::string result;
  bool has_thrown = false;
  std::shared_ptr<const key_range> awaited = {};  ///< see `query_context::wait`
  bool has_read_time = false;                     ///< the machine has called `query_context::now`
};

/// Adds the resource's name, which the host does not know, to the texts about exceptions.
void name_failures(batch_results& results, std::string_view resource);
void name_failures(query_result& result, std::string_view resource);

/// The answer to an operation that is malformed, or that the resource's version lacks.
[[nodiscard]] query_result unknown_operation(
    std::string_view type, std::optional<type_version> stayed_at);

/// See resources/machine/revocation.hpp.
enum class revocation_support : std::uint8_t { none, withholds_events, ends_waits };

enum class operation_kind : std::uint8_t { command, query };

/// A command, query or event of a type.
struct listed_message {
  std::string place;  ///< such as "command 0"
  std::string name;   ///< with its package
  std::vector<std::string> former_names;
  type_version since = 0;  ///< a version that certainly has it
};

class machine_host {
 public:
  machine_host() = default;
  machine_host(const machine_host&) = delete;
  machine_host& operator=(const machine_host&) = delete;
  virtual ~machine_host() = default;

  [[nodiscard]] virtual std::string_view type_name() const = 0;
  /// Applies a batch. At each entry it runs, in this order: timers that are due by its time (by
  /// deadline, then key), session closings, revocations, `settle`, the command or the deletion.
  /// Malformed operations are answered with invalid_argument. If the machine throws, the call fails
  /// with internal and the batch goes on; only lack of memory is thrown from here.
  [[nodiscard]] virtual batch_results run(const batch& work) = 0;
  [[nodiscard]] virtual query_result query(
      session_id session, log_time now, std::string_view operation) const = 0;
  /// Repeats a query after a wait: see `query_context::first_touch`.
  [[nodiscard]] virtual query_result query_again(
      session_id session,
      log_time now,
      std::string_view operation,
      std::optional<std::uint64_t> /*first_touch*/) const {
    return query(session, now, operation);
  }
  /// Returns the keys that the operation uses, or nothing if it needs a rule for the whole
  /// resource.
  [[nodiscard]] virtual std::optional<used_keys> keys_of(
      operation_kind /*kind*/, std::string_view /*operation*/) const {
    return std::nullopt;
  }
  /// See `takes_listeners`.
  [[nodiscard]] virtual bool keeps_listeners() const { return false; }
  /// See `hears_restores`.
  [[nodiscard]] virtual bool follows_restores() const { return false; }
  /// See `keeps_revisions`.
  [[nodiscard]] virtual std::optional<type_version> keeps_revisions_since() const {
    return std::nullopt;
  }
  /// See `awaits_time_of_day`. A task with a time that it does not await changes nothing.
  [[nodiscard]] virtual bool hears_time_of_day() const { return false; }
  [[nodiscard]] virtual std::optional<std::uint64_t> awaited_time_of_day() const {
    return std::nullopt;
  }
  /// Whether the command only undoes an earlier one: see `has_undo`.
  [[nodiscard]] virtual bool undoes(std::string_view operation) const = 0;
  /// Whether read access is enough for the command: see `has_read_commands`.
  [[nodiscard]] virtual bool only_reads(std::string_view /*operation*/) const { return false; }
  [[nodiscard]] virtual revocation_support on_revocation() const {
    return revocation_support::none;
  }
  /// Whether the command is accepted while space is short: see `has_freeing_commands`.
  [[nodiscard]] virtual bool only_frees(std::string_view operation) const {
    return undoes(operation) || only_reads(operation);
  }
  /// If a freeing command carries a text that would be stored, returns the command without that
  /// text.
  [[nodiscard]] virtual std::optional<std::string> without_data(
      std::string_view /*operation*/) const {
    return std::nullopt;
  }
  /// Whether the resource is temporary and holds nothing, and so must be removed: see
  /// `may_be_temporary`.
  [[nodiscard]] virtual bool is_obsolete() const { return false; }
  /// Whether a session holds a lock, permits or a leadership of this resource.
  [[nodiscard]] virtual bool has_grants() const { return false; }
  /// Whether the resource may be obsolete after a task with this operation.
  [[nodiscard]] virtual bool may_become_obsolete(std::string_view /*operation*/) const {
    return false;
  }
  /// Returns a smaller host with the same state, which cannot run batches; null if there is none.
  [[nodiscard]] virtual std::shared_ptr<machine_host> dormant() const { return nullptr; }
  [[nodiscard]] virtual bool is_dormant() const { return false; }
  /// The reverse of `dormant`. Null: this host is not dormant.
  [[nodiscard]] virtual std::unique_ptr<machine_host> awake() const { return nullptr; }
  /// See `has_holder`.
  [[nodiscard]] virtual std::optional<holder_view> holder() const { return std::nullopt; }
  /// See `has_summary`.
  [[nodiscard]] virtual std::optional<summary_view> summary() const { return std::nullopt; }
  /// See `may_be_full`.
  [[nodiscard]] virtual bool is_full() const { return false; }
  /// See `is_machine_importing`.
  [[nodiscard]] virtual bool is_importing() const { return false; }
  /// Hash over the machine's state and its timers: equal on all replicas at equal index.
  [[nodiscard]] virtual std::uint64_t state_hash() const = 0;
  /// Passes the next part of the hashed state to `slice`. A host that cannot slice its state passes
  /// its whole hash.
  virtual void walk_slice(state_slice& slice) const;
  /// The newest version of the type that this program has.
  [[nodiscard]] virtual type_version own_version() const { return 0; }
  /// The first version that has the operation; more than `own_version` if the host knows none.
  [[nodiscard]] virtual type_version version_with(
      operation_kind /*kind*/, std::string_view /*operation*/) const {
    return 0;
  }
  [[nodiscard]] virtual std::vector<listed_message> messages() const { return {}; }
  /// Makes the host behave like this version instead of `own_version`, until a task upgrades it.
  /// Requires: nothing was run or loaded here.
  virtual void begin_at(type_version /*version*/) {}
  /// If a migration has thrown: the older version that the resource still runs.
  [[nodiscard]] virtual std::optional<type_version> stayed_at() const { return std::nullopt; }
  /// Replaces `begin_at` for a resource whose migration has failed. Call it before loading the
  /// state.
  virtual void stay_at(type_version /*version*/) {}
  /// The earliest timer that is set.
  [[nodiscard]] std::optional<log_time> next_deadline() {
    return run({std::make_shared<const std::vector<clock_mark>>(), {}}).next_deadline;
  }
  /// Serializes the state for `load`. Returns nothing if the machine cannot be saved (see
  /// `walks_state`).
  [[nodiscard]] virtual std::optional<std::string> save() const { return std::nullopt; }
  /// Passes to `walk` what `save` would write. Returns false if this host supports only `save`.
  [[nodiscard]] virtual bool walk_saved(state_walk& /*walk*/) const { return false; }
  /// Describes the format that `save` writes. Only a host with the same shape can load it. Empty:
  /// `save` writes nothing.
  [[nodiscard]] virtual std::string state_shape() const { return {}; }
  /// Loads what another host of this type saved. False if that is malformed: this host is then
  /// unusable. Requires: nothing was run here.
  [[nodiscard]] virtual bool load(std::string_view /*saved*/) { return false; }
  /// Like `load`, but reads the state piece by piece.
  [[nodiscard]] virtual bool read(state_reader& saved) { return load(saved.remainder()); }
};

/// What dormant hosts of one type share.
struct dormant_kind {
  std::string_view type_name;
  std::unique_ptr<machine_host> (*make)();
};
/// Requires: `kind` lives forever, and its hosts can load `saved`.
[[nodiscard]] std::shared_ptr<machine_host> make_dormant_host(
    const dormant_kind& kind, std::string_view saved);

/// A fresh resource of the type, or null if the catalog has no such type.
[[nodiscard]] std::unique_ptr<machine_host> make_machine_host(std::string_view type_name);

}  // namespace atomix::resources

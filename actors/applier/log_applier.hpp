// SPDX-License-Identifier: Apache-2.0
/// \file The replicated state of a replica, and how committed entries change it, one run at a time.
/// Pure. Sessions change while a run is planned. Commands become tasks of their resources, whose
/// results are joined in log order:
///
///   add --> plan_run --> dispatch --> add_results (of each busy resource) --> finish_run
#pragma once

#include "actors/applier/audit_trail.hpp"
#include "actors/applier/kept_revisions.hpp"
#include "actors/applier/resource_table.hpp"
#include "actors/applier/rule_enforcer.hpp"
#include "actors/applier/run_budget.hpp"
#include "actors/base/world.hpp"
#include "actors/messages/messages.hpp"
#include "actors/rules/command_view.hpp"
#include "actors/rules/core_observer.hpp"

#include "resources/host/command_planner.hpp"

#include "raft/storage/log/mapped_entries.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace atomix::log {
class CloseSession;  // NOLINT(readability-identifier-naming)
class KeepAlive;     // NOLINT(readability-identifier-naming)
}  // namespace atomix::log

namespace atomix::actors {

struct replica_role {
  node_id self;
  bool leads = false;  ///< clients wait for results only on the leader
};

struct replica_tables {
  resources::session_table sessions;
  resources::directory directory;
  auto state() { return std::tie(sessions, directory); }
};

struct finished_run {
  applied_output output;
  std::vector<resource_number> deleted;
  std::vector<resources::machine_failure> failures = {};
  std::optional<hashed_slice> slice = {};  ///< set if the last entry asked for a state comparison
};

class log_applier {
 public:
  /// `last_at_start` is the end of the log when the replica started.
  explicit log_applier(
      resources::machine_registry registry = {},
      const resources::session_limits& limits = {},
      raft::entry_id last_at_start = {});

  void add(std::vector<raft::entry> committed);
  void drop_backlog() { backlog_.clear(); }
  [[nodiscard]] bool has_backlog() const { return !backlog_.empty(); }

  /// Gives the entries of the next run their own data, if they map the log's files.
  /// Errors: data_loss – the next entry is damaged, so no run can begin.
  [[nodiscard]] absl::Status check_backlog(const raft::mapped_entries& mapped);
  /// Plans as much of the backlog as fits in one time slice.
  /// Requires: there is a backlog, and no run is in progress.
  void plan_run();
  [[nodiscard]] bool run_may_be_slow() const { return budget_.may_be_slow(); }
  void dispatch(const resource_table::batch_sink& send);
  void add_results(resource_results results);
  [[nodiscard]] bool has_all_results() const { return results_.size() == table_.busy().size(); }
  /// Requires: `has_all_results()`.
  finished_run finish_run(const replica_role& role);

  void make_dormant(resource_number number) { table_.make_dormant(number); }

  /// Gives up the resources, so that another thread can free them. Requires: no run is in progress.
  [[nodiscard]] std::shared_ptr<decoded_snapshot> release();
  /// Continues from a snapshot. Requires: there are no resources.
  void load(decoded_snapshot& from, bool with_hashes);

  /// Returns the events that a session has missed.
  [[nodiscard]] applied_output missed_by(const resume_session& r) const;
  /// The earliest deadline of any session or resource; none if there is no deadline.
  [[nodiscard]] log_time next_deadline() const;
  [[nodiscard]] applied_state summary() const;
  /// Whether the applier is still replaying the entries that the log held at startup.
  [[nodiscard]] bool is_replaying() const { return reached_.id < last_at_start_; }
  /// Whether it has applied enough to know the access rules.
  [[nodiscard]] bool has_caught_up(const replica_role& role) const;
  /// Whether all members can read snapshots, according to the applied log.
  [[nodiscard]] bool snapshots_are_on() const { return snapshots_are_on_; }

  [[nodiscard]] index_t applied() const { return applied_; }
  /// The last entry that changed a resource; none if no entry has.
  [[nodiscard]] index_t changed() const { return changed_; }
  /// The index of the last snapshot that was loaded; none if no snapshot was.
  [[nodiscard]] index_t loaded() const { return loaded_; }
  /// The last entry that was planned, with its time and configuration.
  [[nodiscard]] const raft::log_start& reached() const { return reached_; }
  /// See `commit_context::used_revision`. It is replicated state.
  [[nodiscard]] std::uint64_t used_revision() const { return revisions_.used(); }
  /// The size of the entries up to `applied`, since the start.
  [[nodiscard]] std::uint64_t bytes_applied() const { return bytes_applied_; }
  [[nodiscard]] const resources::session_table& sessions() const { return tables_->sessions; }
  [[nodiscard]] const resources::directory& directory() const { return tables_->directory; }
  /// Shares the tables with the disk worker, which may still encode them after the applier has
  /// ended.
  [[nodiscard]] std::shared_ptr<const replica_tables> share_tables() const { return tables_; }
  /// Returns the name of a resource, even if the current run deletes it.
  [[nodiscard]] const std::string& name_of(resource_number number) const;
  [[nodiscard]] const resource_table& table() const { return table_; }
  [[nodiscard]] const resources::command_planner& planner() const { return planner_; }
  [[nodiscard]] const rule_enforcer& rules() const { return rules_; }

 private:
  using clock_mark = resources::clock_mark;
  struct planned_command {
    index_t index;
    resource_number resource = 0;
    session_id session;
  };

  struct deletion {
    std::string name;
    std::vector<session_id> told;
  };

  [[nodiscard]] bool needs_next_run(const raft::entry& entry) const;
  /// For an entry that `command_view::in` does not read.
  void plan_entry(const shared_bytes& data, clock_mark at);
  void plan_command(command_view c, clock_mark at);
  void plan_keep_alive(const log::KeepAlive& k, log_time now);
  void plan_close(const log::CloseSession& c, index_t index);
  void end_session(gone_session gone, index_t index);
  void report_unusable(session_id session);
  void complete_replies(const replica_role& role);
  void publish_events(const replica_role& role);
  [[nodiscard]] session_id author_of(resource_number resource, index_t event) const;

  // Defined in log_applier_features.cpp.
  void plan_configuration(const raft::entry& entry);
  void use_configuration(const raft::configuration& c, index_t index);
  void upgrade(const std::string& type, resources::type_version to, index_t index);
  void hold_back_listener(command_view& c) const;

  // Defined in log_applier_rules.cpp.
  /// Answers the command with a denial if `level` does not permit it.
  [[nodiscard]] bool deny_command(const command_view& c, access_level level, index_t index);
  /// Called for a writer's command. A provisional resource of that name becomes a real one, or is
  /// deleted if its type differs.
  void claim_name(const command_view& c, index_t index);
  void delete_provisional(resource_number number, index_t index);
  /// `flat` is the result of `command_view::in`.
  [[nodiscard]] bool reads_machine(
      const raft::entry& entry, const std::optional<command_view>& flat) const;
  [[nodiscard]] bool is_deletion_refused(const command_view& c) const;
  /// Adds the command to the audit trail, unless it is replayed.
  void audit(const command_view& c, std::string_view operation, index_t index);
  void follow_rules(std::string_view operation, index_t index);
  void apply_rules_to_events(resource_results& results);
  void load_rules();

  resources::command_planner planner_;
  rule_enforcer rules_;
  std::shared_ptr<replica_tables> tables_ = std::make_shared<replica_tables>();
  resource_table table_;
  raft::entry_id last_at_start_;
  raft::log_start reached_;
  index_t applied_;  // behind `reached_` during a run
  index_t changed_;
  index_t loaded_;
  std::uint64_t bytes_applied_ = 0;
  std::uint64_t bytes_of_run_ = 0;
  kept_revisions revisions_{planner_.registry()};
  bool snapshots_are_on_ = false;
  bool tells_of_deletions_ = false;
  bool protects_grants_ = false;
  std::set<std::string, std::less<>> types_with_listeners_;
  run_budget budget_;
  std::deque<raft::entry> backlog_;
  std::optional<index_t> checked_;  // no run goes beyond it; absent: no entry needs a check
  // The following fields belong to the current run.
  std::vector<clock_mark> clock_;
  std::map<resource_number, deletion> deletions_;
  std::map<resource_number, std::vector<resources::task_event>> denials_;
  std::vector<planned_command> commands_;
  std::vector<resource_results> results_;
  applied_output output_;
  audit_trail trail_;
  std::vector<resources::machine_failure> failures_;
  std::optional<slice_start> to_hash_;  // a requested comparison; its entry ends the run
  // Also ends the run, because later entries need the retired revision.
  bool retires_revisions_ = false;
};

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::store`. A command that changes keys makes one revision.
/// Watches are no part of its state: they are cursors in clients, which ask for `Changes`.
#pragma once

#include "resources/machine/versions.hpp"
#include "resources/store/machine/import_progress.hpp"
#include "resources/store/machine/plan.hpp"
#include "resources/store/operations.hpp"
#include "resources/store/requests.hpp"

namespace atomix::resources::store {

class machine : public operations {
 public:
  /// Version 1: revisions outlast a deletion, and are shorter after a restore. A lease belongs to
  /// the principal that granted it. `Txn::steps_max` and `Changes::follows` take effect.
  /// Version 2: a store can be a copy of an etcd.
  /// Version 3: generated lease ids differ between clusters, and a copy knows its source.
  static constexpr type_version version = 3;
  static constexpr type_version keeps_revisions_since = 1;
  using added = op_list<added_in<2, proto::Import>>;
  using undo = op_list<proto::Renew, proto::Revoke, proto::TimeToLive>;
  using freeing_commands = op_list<proto::Remove, proto::Compact, proto::Skip, proto::Configure>;
  using events = op_list<>;

  void apply(commit_context& c, const proto::Put& op);
  void apply(commit_context& c, const proto::Txn& op);
  void apply(commit_context& c, const proto::Remove& op);
  void apply(commit_context& c, const proto::Grant& op);
  void apply(commit_context& c, const proto::Renew& op);
  void apply(commit_context& c, const proto::Revoke& op);
  void apply(commit_context& c, const proto::TimeToLive& op) const;
  void apply(commit_context& c, const proto::Compact& op);
  void apply(commit_context& c, const proto::Skip& op);
  void apply(commit_context& c, const proto::Configure& op);
  // Defined in machine/import.cpp.
  void apply(commit_context& c, const proto::Import& op);

  // Defined in machine/queries.cpp.
  void query(query_context& c, const proto::Scan& op) const;
  void query(query_context& c, const proto::Changes& op) const;
  void query(query_context& c, const proto::Txn& op) const;
  void query(query_context& c, const proto::ListLeases& op) const;
  void query(query_context& c, const proto::GetUsage& op) const;

  void on_timer(commit_context& c, timer_key key);
  void on_session_closed(commit_context& c, session_id session);
  void on_cluster_restored(commit_context& c);
  void on_deleted(commit_context& c) const;
  void on_upgrade(commit_context& c) {
    if (c.version() == 1) keys_.forget_removals();
  }

  static used_keys keys_of(const proto::Put& op) { return {.written = {op.key()}}; }
  static used_keys keys_of(const proto::Remove& op) { return {.written = {range_of(op)}}; }
  static used_keys keys_of(const proto::Txn& op) { return keys_used_by(op); }
  static used_keys keys_of(const proto::Scan& op) { return {.read = {range_of(op)}}; }
  static used_keys keys_of(const proto::Changes& op) { return {.read = {range_of(op)}}; }
  static used_keys keys_of(const proto::Grant& /*op*/) { return {}; }
  static used_keys keys_of(const proto::Renew& /*op*/) { return {}; }
  static used_keys keys_of(const proto::Revoke& /*op*/) { return {}; }
  static used_keys keys_of(const proto::TimeToLive& /*op*/) { return {}; }

  /// A cluster that lacks space accepts a transaction without puts as it is.
  static std::optional<std::string> without_data(std::string_view operation);

  [[nodiscard]] std::optional<summary_view> summary() const {
    const proto::Usage now = usage();
    return summary_view{
        .figures = {
            {"revision", static_cast<std::uint64_t>(now.revision())},
            {"keys", now.keys()},
            {"leases", now.leases()},
            {"data_bytes", now.data_bytes()}}};
  }
  [[nodiscard]] bool has_reached_quota() const noexcept {
    return is_full(data_bytes(keys_, leases_), keys_.keys(), limits_.quota_bytes);
  }
  [[nodiscard]] bool has_unfinished_import() const noexcept { return import_.is_unfinished(); }
  auto state() {
    return fields(
        began_, limits_, keys_, leases_, since<2>(import_), since<3>(lease_salt_, source_));
  }
  void on_loaded();

 private:
  [[nodiscard]] plan plan_for(const commit_context& c) const {
    return {keys_, leases_, limits_, c.tenant(), c.version()};
  }
  /// Fails the call if an import is unfinished.
  template <class Context>
  [[nodiscard]] bool refuses(Context& c) const {
    if (import_.is_unfinished()) c.fail(error_for(refusal::unfinished_import));
    return import_.is_unfinished();
  }
  /// `begin` and `commit` enclose all changes of one revision. `begin` also ends the time in which
  /// the store is a copy.
  void begin(commit_context& c);
  void choose_first_revision(const commit_context& c);
  void commit(commit_context& c);

  void run(commit_context& c, const proto::Put& op, proto::PutResult& result);
  void run(commit_context& c, const proto::Remove& op, proto::RemoveResult& result);
  /// `run` follows the branches that a `plan` has recorded in `result`.
  using step_writer = absl::FunctionRef<void(const proto::Step&, proto::StepResult&)>;
  void run(const proto::Txn& op, proto::TxnResult& result, step_writer write) const;
  void remove(commit_context& c, const record& entry);
  [[nodiscard]] std::int64_t new_lease_id(const commit_context& c);
  void extend(commit_context& c, std::int64_t lease_id);
  void end_lease(commit_context& c, std::int64_t id);
  void skip_to(commit_context& c, std::int64_t revision);

  [[nodiscard]] absl::Status check(const proto::Import& op) const;
  void import(commit_context& c, const proto::Entry& entry);

  [[nodiscard]] proto::RangeResult read(const proto::Range& op) const;
  /// Adds the changes from `from` on to `reply`, and returns where to continue.
  change_id collect(const proto::Changes& op, change_id from, proto::Changed& reply) const;
  [[nodiscard]] bool is_other_than(std::uint64_t store) const {
    return store != 0 && store != began_.value();
  }
  [[nodiscard]] proto::Leases describe(const std::vector<std::int64_t>& lease_ids) const;
  [[nodiscard]] proto::Usage usage() const;

  index_t began_;
  limits limits_;
  key_history keys_;
  lease_table leases_;
  import_progress import_;
  std::uint64_t lease_salt_ = 0;  // 0: no id was generated yet
  std::uint64_t source_ = 0;      // the cluster id of the etcd that was copied; 0: not known
};

}  // namespace atomix::resources::store

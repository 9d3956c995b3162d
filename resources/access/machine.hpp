// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::access_control`. It keeps the rules; gateways and appliers
/// enforce them. It also keeps the passwords of etcd's port.
#pragma once

#include "resources/access/access.pb.h"
#include "resources/access/rules.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/versions.hpp"

#include <absl/status/statusor.h>

namespace atomix::resources::access {

class machine {
 public:
  static constexpr std::string_view type_name = system_name;
  using commands = op_list<proto::Set, proto::Deny, proto::Clear, proto::SetPassword>;
  /// Version 3 has exact rules.
  static constexpr type_version version = 3;
  using added = op_list<added_in<1, proto::Clear>, added_in<2, proto::SetPassword>>;
  using freeing_commands = commands;  // rules can be changed at all times
  using queries = op_list<proto::List>;
  using events = op_list<>;

  void apply(commit_context& c, const proto::Set& op);
  void apply(commit_context& c, const proto::Clear& op);
  void apply(commit_context& c, const proto::SetPassword& op);
  static void apply(commit_context& c, const proto::Deny& op);
  void query(query_context& c, const proto::List& op) const;
  void on_session_closed(commit_context&, session_id) {}
  void on_timer(commit_context&, timer_key) {}
  auto state() { return fields(rules_, changed_, since<2>(passwords_), since<3>(rules_.exact)); }

  [[nodiscard]] const rules& current() const { return rules_; }
  [[nodiscard]] index_t changed() const { return changed_; }

 private:
  struct password {
    std::string salt;
    std::uint32_t iterations = 0;
    std::string public_key;

    auto state() { return std::tie(salt, iterations, public_key); }
  };

  void list_logins(query_context& c, const proto::List& op) const;
  void answer(commit_context& c, const absl::StatusOr<bool>& has_changed);

  rules rules_;
  index_t changed_;                            // the index of the last change
  std::map<std::string, password> passwords_;  // by principal
};

/// Whether `op` sets a rule for one name.
[[nodiscard]] inline bool sets_exact_rule(const proto::Set& op) {
  return op.has_exact_rule() && !op.has_rule();
}
/// The rule that `op` sets, of either kind.
[[nodiscard]] inline const proto::Rule& rule_in(const proto::Set& op) {
  return sets_exact_rule(op) ? op.exact_rule() : op.rule();
}
/// Errors: invalid_argument.
[[nodiscard]] absl::Status check_form(const proto::Set& op);
/// The error for an exact rule before version 3. Its code is that of programs without the version.
[[nodiscard]] absl::Status exact_rules_are_off();

/// Applies a change to `all`, while `version` is in force. Returns false if it changed nothing.
/// Errors: as `access_control::allow`; `all` is then unchanged.
[[nodiscard]] absl::StatusOr<bool> change(rules& all, const proto::Set& op, type_version version);
[[nodiscard]] absl::StatusOr<bool> change(rules& all, const proto::Clear& op);

/// Whether `level` is enough for a command to a resource. `sample` is a machine of its type, or
/// null.
[[nodiscard]] bool permits(
    access_level level, const machine_host* sample, std::string_view operation);

/// Whether the rules for the names `resource:KEY` admit an operation. One rule must cover each of
/// its ranges. Besides, the principal needs the level `least` for some key.
[[nodiscard]] bool permits_keys(
    const rules& all,
    const std::string& principal,
    std::string_view resource,
    const std::optional<used_keys>& used,
    access_level least);

/// Returns `machines` plus the rules machine, which is not part of the catalog.
[[nodiscard]] machine_registry with_rules(machine_registry machines);
/// Returns the rules machine in `host`, or null if `host` has another type.
[[nodiscard]] const machine* machine_in(const machine_host& host);

}  // namespace atomix::resources::access

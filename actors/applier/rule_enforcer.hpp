// SPDX-License-Identifier: Apache-2.0
/// \file Enforces the access rules in log order. A gateway checks a call when it arrives, so it
/// cannot see a change that is still in flight, and it cannot end a call that waits.
///
/// Pure. Its decisions and texts are replicated state. It has a copy of the rules, because their
/// machine applies a change only after the run is planned.
#pragma once

#include "actors/messages/query_messages.hpp"
#include "actors/rules/command_view.hpp"

#include "resources/access/rules.hpp"
#include "resources/handle/denial_notice.hpp"
#include "resources/host/command_planner.hpp"
#include "resources/host/session_table.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

struct revocation {
  session_id session;
  resources::resource_number resource = 0;
  resources::denial_notice notice;
};

class rule_enforcer {
 public:
  using session_table = resources::session_table;

  /// The rules are enforced from version 1 of their type on. `index` is none for a snapshot.
  void use_version(resources::type_version version, index_t index);
  /// Continues with the rules of a snapshot.
  void load(resources::access::rules rules) { rules_ = std::move(rules); }
  /// Whether the log has version 1, with or without rules.
  [[nodiscard]] bool is_active() const { return since_.has_value(); }

  /// The current rules, whether or not they are enforced here.
  [[nodiscard]] const resources::access::rules& current() const { return rules_; }
  /// The access that the command's session has now; `own` if no rules are enforced.
  [[nodiscard]] access_level level(const session_table& sessions, const command_view& c) const;
  /// Returns the principal if per-key rules admit the command, or else null.
  [[nodiscard]] std::shared_ptr<const std::string> tenant(
      const session_table& sessions,
      const command_view& c,
      const resources::command_planner& types) const;
  /// The error for a command that `level` does not permit.
  [[nodiscard]] static absl::Status denial(const session_table& sessions, const command_view& c);
  /// Errors: permission_denied.
  [[nodiscard]] absl::Status check_query(
      const session_table& sessions,
      const query_order& q,
      const resources::machine_registry& machines) const;

  /// Applies a command for the rules machine to this copy. Returns true if a principal lost access.
  [[nodiscard]] bool follow(std::string_view operation, index_t index);
  /// Lists the access that open sessions lost by the last change, by session and resource.
  [[nodiscard]] std::vector<revocation> revocations(
      const session_table& sessions,
      const resources::directory& names,
      const resources::command_planner& types) const;

  /// Call before a session begins to expire, which makes it forget its principal.
  void note_expiry(const session_table& sessions, session_id session, index_t index);
  /// Whether an event of this run must be withheld from the session.
  [[nodiscard]] bool hides(
      const session_table& sessions, session_id to, const std::string& resource, index_t at) const;
  void end_run();

 private:
  struct rule_change {
    index_t index;
    std::optional<std::string> principal;  // none: the change concerns all principals
    resources::access::rules before;       // the earlier rules, at least those of `principal`
  };
  struct expiry {
    index_t index;
    std::string principal;
  };

  [[nodiscard]] bool is_enforcing() const { return since_ && rules_.are_on(); }

  resources::type_version version_ = 0;
  std::optional<index_t> since_;
  resources::access::rules rules_;
  // These two belong to the current run.
  std::vector<rule_change> changes_;
  std::map<session_id, expiry> expiries_;
};

}  // namespace atomix::actors

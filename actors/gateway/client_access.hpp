// SPDX-License-Identifier: Apache-2.0
/// \file Applies the access rules to the requests of clients, and counts denials.
#pragma once

#include "actors/messages/messages.hpp"
#include "actors/rules/replica_setup.hpp"

#include "net/wire.pb.h"

#include <string>

namespace atomix::actors {

class client_access {
 public:
  /// `setup` outlives this object.
  explicit client_access(const replica_setup& setup) : setup_(setup) {}

  /// Replaces the rules. Returns true if this turns them on.
  bool update(access_guard guard);
  /// Records the owners of new sessions, and forgets those of ended ones.
  void update_owners(const applied_output& out);

  [[nodiscard]] const access_guard& guard() const { return guard_; }
  [[nodiscard]] std::uint64_t denied() const { return denied_; }
  /// Whether the log entries of clients are inspected. Otherwise they are passed on unread.
  [[nodiscard]] bool is_enforced() const { return setup_.tls || guard_.rules.are_on(); }
  /// False while this member may lack rules that are in force in `term`.
  [[nodiscard]] bool knows_rules(const roster& roster, term_t term) const;

  /// Writes the principal into the token and the entry.
  [[nodiscard]] absl::Status authorize_opening(
      const std::string& principal, wire::OpenSession& r, bool needs_rule);
  /// Replaces a denied command by a refusal. Errors: permission_denied – the entry is forged.
  [[nodiscard]] absl::Status authorize_command(const request_origin& from, std::string& entry);
  /// Checks the entry of a keep-alive, or one that closes the session.
  [[nodiscard]] absl::Status authorize_maintenance(session_id session, const std::string& entry);
  /// Restricts a list of resources to those that the principal may read.
  [[nodiscard]] absl::Status authorize_query(const std::string& principal, query_order& query);
  [[nodiscard]] absl::Status authorize_administration(
      const std::string& principal, const roster& roster, term_t term);
  [[nodiscard]] bool authorize_event(const std::string& principal, const std::string& resource);

 private:
  absl::Status count(absl::Status verdict);
  absl::Status deny_forgery();

  const replica_setup& setup_;
  access_guard guard_;
  std::uint64_t denied_ = 0;
};

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file Decides what a principal may do at a gateway. Knows no actors and no connections.
#pragma once

#include "resources/access/rules.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <map>
#include <string>

namespace atomix::resources {
class machine_registry;
}  // namespace atomix::resources

namespace atomix::actors {

/// Who sent a request, and for which session.
struct request_origin {
  const std::string& principal;  ///< empty without TLS
  session_id session;
  bool may_name_callers = false;
};

/// The access rules as a gateway knows them. The applier sends a new copy when the rules or the
/// term change.
struct access_guard {
  resources::access::rules rules;
  std::map<session_id, std::string> owners;  ///< principals of sessions; on the leader only
  /// The term of the last applied entry. None: the log is not yet applied as far as before the
  /// restart, so some rules may be missing here.
  term_t term;
  bool checks_events = true;  ///< false: the applier has already checked events, in log order

  [[nodiscard]] bool owns(const request_origin& from) const;
  /// These three checks fail with permission_denied.
  [[nodiscard]] absl::Status check_opening(const std::string& principal) const;
  /// `resource` is null if only the session is to be checked.
  [[nodiscard]] absl::Status check_query(
      const request_origin& from, const std::string* resource) const;
  [[nodiscard]] absl::Status check_administrator(const std::string& principal) const;

  enum class verdict : std::uint8_t { allowed, denied, forged };
  /// Reads the log entry of a command. A denied command is replaced by a refusal, which takes its
  /// sequence number: the session goes on, and a retry gets the answer of the first attempt.
  /// `signs`: the server requires TLS, and vouches for the caller in changes of rules.
  [[nodiscard]] verdict authorize(
      const request_origin& from,
      std::string& entry,
      const resources::machine_registry& machines,
      bool signs) const;
};

/// Whether the log entry is a keep-alive or closing of this session, and nothing else.
[[nodiscard]] bool only_maintains(session_id session, const std::string& entry);
/// Returns the log entry that opens a session with `token`, and with the timeout that `entry` asks
/// for.
[[nodiscard]] std::string opening_with(const std::string& token, const std::string& entry);

}  // namespace atomix::actors

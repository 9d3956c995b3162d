// SPDX-License-Identifier: Apache-2.0
/// \file The access rules of a cluster, for its administrators: docs/operate/security.md.
#pragma once

#include "resources/handle/handle.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// What a principal may do. Each level includes those before it. The numbers are in the log.
enum class access_level : std::uint8_t {
  none = 0,   ///< grants nothing
  read = 1,   ///< queries and listeners
  write = 2,  ///< commands
  own = 3,    ///< deleting; on the empty prefix, also administration
};
/// The name of the enumerator, for messages.
[[nodiscard]] std::string_view to_string(access_level level);

/// Grants one principal access to one resource, or to all whose names begin with a prefix.
struct access_rule {
  std::string principal = {};               ///< the name in a certificate
  access_level level = access_level::none;  ///< what the principal may do
  /// The name of one resource, or `STORE:KEY`. If it is empty, or ends in `/` or `:`, the rule
  /// covers all names that begin with it.
  std::string prefix = {};
  bool is_prefix = false;  ///< the rule covers all names that begin with `prefix`, however it ends
};

/// Reads and changes the access rules: `atomix::access_control rules{client.session()}`.
class access_control : private handle {
 public:
  /// Calls are made with the rights of this session's certificate.
  explicit access_control(std::shared_ptr<invoker> session);

  /// Replaces the rule with this principal and `prefix`, exact or not. Returns false if nothing
  /// changed.
  /// Errors: permission_denied – the caller is no administrator; failed_precondition – the first
  ///         rule does not make the caller an administrator, or the last administrator would be
  ///         removed; invalid_argument – the rule is exact, and `version 3 of $access` is not on.
  [[nodiscard]] future<bool> allow(const access_rule& rule) const;
  /// Removes the rule with this principal and prefix. Returns false if there is none.
  /// Errors: as `allow`.
  [[nodiscard]] future<bool> revoke(const std::string& principal, const std::string& prefix) const;
  /// Removes all rules: every valid certificate may do everything again. False if there were none.
  /// Errors: permission_denied – the caller is no administrator.
  [[nodiscard]] future<bool> clear() const;
  /// All rules, sorted by principal, then by prefix. `is_prefix` is false for the exact ones.
  [[nodiscard]] future<std::vector<access_rule>> list() const;
};

}  // namespace atomix

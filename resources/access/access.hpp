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

/// Each includes those before it. The numbers are in the log.
enum class access_level : std::uint8_t {
  none = 0,
  read = 1,   ///< queries and listeners
  write = 2,  ///< commands
  own = 3,    ///< deleting; of the empty prefix: administration
};
[[nodiscard]] std::string_view to_string(access_level level);

struct access_rule {
  std::string principal;  ///< the name in a certificate
  access_level level = access_level::none;
  std::string prefix;  ///< of names of resources
};

/// `atomix::access_control rules{client.session()}`.
class access_control : private handle {
 public:
  explicit access_control(std::shared_ptr<invoker> session);

  /// Replaces the rule with this principal and prefix. False if nothing changed.
  /// Errors: permission_denied – the caller is no administrator; failed_precondition – the first
  /// rule does not make the caller one, or the last one would go.
  [[nodiscard]] future<bool> allow(const access_rule& rule) const;
  /// False if there is no such rule. Errors: as `allow`.
  [[nodiscard]] future<bool> revoke(const std::string& principal, const std::string& prefix) const;
  /// Removes all rules: every valid certificate may do everything again. False if there were none.
  /// Errors: permission_denied – the caller is no administrator.
  [[nodiscard]] future<bool> clear() const;
  /// By principal, then prefix.
  [[nodiscard]] future<std::vector<access_rule>> list() const;
};

}  // namespace atomix

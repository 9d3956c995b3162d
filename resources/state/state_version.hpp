// SPDX-License-Identifier: Apache-2.0
/// \file Which fields of a state exist: those of the version of its type that is in force.
#pragma once

#include <limits>

namespace atomix::resources {

/// The version of a resource type, from 0. See docs/use/resources/your_own_type.md.
using type_version = unsigned;
/// The default outside of a cluster: every version that the program has is in force.
inline constexpr type_version newest_version = std::numeric_limits<type_version>::max();

/// The type version that a reader or writer of states uses.
class state_version {
 public:
  /// Skips the members that later versions have added with `since`.
  void use_version(type_version version) { version_ = version; }
  /// `newest_version`, unless `use_version` has set another.
  [[nodiscard]] type_version version() const { return version_; }

 private:
  type_version version_ = newest_version;
};

}  // namespace atomix::resources

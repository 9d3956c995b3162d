// SPDX-License-Identifier: Apache-2.0
/// \file What the status of a member shows of a resource that is held or has a leader.
#pragma once

#include "raft/base/ids.hpp"

#include <concepts>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace atomix::resources {

/// What a machine's `holder()` returns for status displays.
/// The texts point into the machine, and are valid until it changes.
struct holder_view {
  /// One member of a group.
  struct member {
    std::string_view name;  ///< its id in the group
    bool is_away = false;   ///< its session has ended, and it stays
  };
  session_id session;                ///< shown if there is no name
  std::string_view name;             ///< of the holder or leader
  std::uint64_t token = 0;           ///< fencing token, epoch or term
  std::uint64_t count = 0;           ///< waiting sessions, candidates or members
  std::vector<member> members = {};  ///< empty for types without members
};

/// Optional: `std::optional<holder_view> holder() const`. None: the resource is not listed.
template <class M>
concept has_holder = requires(const M& m) {
  { m.holder() } -> std::same_as<std::optional<holder_view>>;
};

}  // namespace atomix::resources

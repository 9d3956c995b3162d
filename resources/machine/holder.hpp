// SPDX-License-Identifier: Apache-2.0
/// \file What the status of a member shows of a resource: its holder or leader, or a summary.
#pragma once

#include "raft/base/ids.hpp"

#include <concepts>
#include <cstddef>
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
    std::string_view name;    ///< its id in the group
    bool is_away = false;     ///< its session has ended, but it stays a member
    session_id session = {};  ///< none while it is away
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

/// For built-in types: `bool has_grants() const`. While it is true, only a forced deletion
/// succeeds.
template <class M>
concept gives_grants = requires(const M& m) {
  { m.has_grants() } -> std::same_as<bool>;
};
/// False for a type without grants.
template <class M>
[[nodiscard]] bool machine_has_grants([[maybe_unused]] const M& machine) {
  if constexpr (gives_grants<M>) return machine.has_grants();
  return false;
}

/// What a machine's `summary()` returns: one line of `atomix top`. It has no stored data, because
/// the web page of a server may be open to more readers than the resource is.
struct summary_view {
  /// One column.
  struct figure {
    std::string_view name;    ///< a literal, such as "waiting"
    std::uint64_t value = 0;  ///< a count or a size
  };
  static constexpr std::size_t sessions_max = 5;  ///< more are shown as "..."

  std::vector<figure> figures = {};  ///< the same names for each resource of a type
  /// The first sessions that hold the resource, or wait at it.
  std::vector<session_id> sessions = {};
};

/// Optional: `std::optional<summary_view> summary() const`. None: the resource is not listed.
/// It must take constant time. A type without `summary` and `holder` is listed by its names.
template <class M>
concept has_summary = requires(const M& m) {
  { m.summary() } -> std::same_as<std::optional<summary_view>>;
};

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file What a member does for its cluster.
#pragma once

#include <cstdint>
#include <string_view>

namespace atomix {

/// The numbers are in the log and on the wire. Members that are not active are called spares.
enum class member_kind : std::uint8_t {
  active = 0,   ///< votes, once it has caught up
  passive = 1,  ///< has all data and serves reads, and does not vote
  reserve = 2,  ///< receives no entries, and waits to be promoted
};

/// The name of the enumerator, for messages.
[[nodiscard]] constexpr std::string_view to_string(member_kind kind) {
  if (kind == member_kind::active) return "active";
  return kind == member_kind::passive ? "passive" : "reserve";
}

/// Converts a stored number. An unknown number gives `reserve`, the kind that does the least.
[[nodiscard]] constexpr member_kind member_kind_from(std::uint64_t number) {
  return number < 2 ? static_cast<member_kind>(number) : member_kind::reserve;
}

}  // namespace atomix

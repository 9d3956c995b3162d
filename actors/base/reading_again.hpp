// SPDX-License-Identifier: Apache-2.0
/// \file How a member says that its damage may be only a passing read error.
#pragma once

#include "actors/base/member_status.hpp"

#include <string_view>

namespace atomix::actors {

/// The beginning of `damage_status::action` for such damage. Other processes compare it.
inline constexpr std::string_view reading_again =
    "The read error may pass, so this member reads its files again soon.";

[[nodiscard]] inline bool is_reading_again(const damage_status& damage) {
  return damage.mended < damage.found && damage.action.starts_with(reading_again);
}

}  // namespace atomix::actors

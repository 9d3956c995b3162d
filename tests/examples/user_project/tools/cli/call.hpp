// SPDX-License-Identifier: Apache-2.0
// A header of the user's, where atomix has one of the same name.
#pragma once

namespace app::tools {
inline constexpr int of_the_user = 1;
}  // namespace app::tools

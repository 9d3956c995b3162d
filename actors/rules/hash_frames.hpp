// SPDX-License-Identifier: Apache-2.0
/// \file State hashes on the wire: the frames `StateHashes` and `QuietHashes`.
#pragma once

#include "actors/rules/state_hashes.hpp"

#include "net/frame.hpp"

#include <optional>
#include <string>

namespace atomix::actors {

/// Returns a whole frame. Its type depends on `hashes.quiet`.
[[nodiscard]] std::string frame_of_hashes(const state_hashes& hashes);
/// Returns nothing if the frame is malformed. Requires: it has one of the two types.
[[nodiscard]] std::optional<state_hashes> hashes_in(const net::frame& f);

}  // namespace atomix::actors

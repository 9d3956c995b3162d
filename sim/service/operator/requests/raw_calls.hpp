// SPDX-License-Identifier: Apache-2.0
/// \file Calls without handles, for the operator's own client: scripts that reach the limits of
/// resources, and writes that keep containers large.
#pragma once

#include "raft/base/ids.hpp"
#include "raft/base/prng.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

struct raw_call {
  std::string_view type;
  std::string operation;  ///< empty: deletes the resource
  bool is_query = false;
  absl::StatusCode expected = absl::StatusCode::kOk;
};

/// Returns calls to one new resource under `tiny_limits`: each limit is met exactly, exceeded by
/// one, and has room again. `number` chooses the type. `indexes` are the log indices of the replies
/// so far, as some calls name an earlier one.
[[nodiscard]] std::vector<raw_call> limit_script(
    std::uint64_t number, const std::vector<index_t>& indexes);

/// Draws a write to a map, set, multimap or queue. Together such writes keep each at up to
/// `entries` entries.
[[nodiscard]] raw_call container_write(prng& rng, std::uint64_t entries);

}  // namespace atomix::sim

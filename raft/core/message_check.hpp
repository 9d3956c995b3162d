// SPDX-License-Identifier: Apache-2.0
/// \file Rejects what no correct node sends or writes. The core relies on that, so messages are
/// checked on arrival, and logs at startup.
#pragma once

#include "raft/core/core.hpp"
#include "raft/core/message.hpp"

#include <absl/status/status.h>

namespace atomix::raft {

/// Errors: invalid_argument - the message contradicts itself; the error text says how.
/// Cost: one pass over the entries; configurations are decoded.
[[nodiscard]] absl::Status check_message(const message& m);

/// Errors: failed_precondition - the message cannot be true together with what `known` has seen:
///         some member has forgotten what it promised. The error text names the contradiction.
/// Cost: one comparison for each entry that `known` has committed.
[[nodiscard]] absl::Status check_against(const core& known, const message& m);

/// Checks the content of a recovered log. Its checksums prove that it is intact, not that a correct
/// node wrote it.
/// Errors: invalid_argument - no node can start from it; the error text says why.
[[nodiscard]] absl::Status check_recovered(const recovered_state& found);

}  // namespace atomix::raft

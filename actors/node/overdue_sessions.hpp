// SPDX-License-Identifier: Apache-2.0
/// \file How a leader ends sessions whose clients are gone, while changes of leaders grant them one
/// full timeout after another (`resources::session_table::overdue`).
#pragma once

#include "raft/base/ids.hpp"
#include "raft/base/shared_bytes.hpp"
#include "raft/core/entry.hpp"

#include <vector>

namespace atomix::actors {

/// Commands that close those of `overdue` of which `unapplied` says nothing. An entry may be a sign
/// of life, and its client is told so once it is applied: what the session holds must not be given
/// away right behind it. Or it closes the session already.
///
/// Requires: `overdue` is in order of id, and was true right before `unapplied`, which is the rest
/// of the log and the proposals that the leader holds back: the commands come right behind it.
[[nodiscard]] std::vector<shared_bytes> closings_of(
    std::vector<session_id> overdue, const std::vector<raft::entry>& unapplied);

}  // namespace atomix::actors

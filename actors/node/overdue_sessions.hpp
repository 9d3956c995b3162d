// SPDX-License-Identifier: Apache-2.0
/// \file How a leader ends sessions whose clients are gone, while changes of leaders grant them one
/// full timeout after another (`resources::session_table::overdue`).
#pragma once

#include "raft/base/ids.hpp"
#include "raft/base/shared_bytes.hpp"
#include "raft/core/entry.hpp"

#include <vector>

namespace atomix::actors {

/// Returns commands that close the `overdue` sessions, except those that an entry of `unapplied`
/// mentions. Such an entry may already close the session. Or it keeps the session alive, and its
/// client will be told so: then what the session holds must not be given away right after it.
///
/// Requires: `overdue` is in order of id, and was true right before `unapplied`. `unapplied` is the
///           rest of the log and the proposals that the leader holds back, and the commands
///           directly follow it.
[[nodiscard]] std::vector<shared_bytes> closings_of(
    std::vector<session_id> overdue, const std::vector<raft::entry>& unapplied);

}  // namespace atomix::actors

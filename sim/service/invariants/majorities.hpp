// SPDX-License-Identifier: Apache-2.0
/// \file Majorities as the checks count them. They share no code with `raft/core/quorum.cpp`, so
/// that they find its faults too.
#pragma once

#include "raft/core/entry.hpp"

#include <absl/functional/function_ref.h>

#include <map>

namespace atomix::sim {

/// Whether more than half of the voters satisfy `holds`, and in a joint configuration of the
/// outgoing ones too (thesis 4.3).
[[nodiscard]] bool is_majority(
    const raft::configuration& c, absl::FunctionRef<bool(node_id)> holds);
/// `held` says up to which index each node has the log.
[[nodiscard]] bool is_held_by_majority(
    const raft::configuration& c, const std::map<node_id, index_t>& held, index_t index);

}  // namespace atomix::sim

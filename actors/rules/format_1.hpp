// SPDX-License-Identifier: Apache-2.0
/// \file The special cases for a log of format 1 (docs/log_format.md). Such a log names no cluster,
/// members or features, and the id of a member is derived from its name.
#pragma once

#include "actors/rules/membership_setup.hpp"
#include "actors/rules/peer_hello.hpp"

#include "raft/core/entry.hpp"

#include <absl/functional/function_ref.h>

namespace atomix::actors::format_1 {

/// Whether the log is of format 1. Also true of an empty log, which has no format yet.
[[nodiscard]] inline bool is_in_use(const raft::configuration& c) {
  return c.cluster.empty();
}
/// Whether the sender's log is of format 1. Also true of a node that is not a member.
[[nodiscard]] inline bool is_in_use(const peer_hello& hello) {
  return hello.cluster.empty();
}
/// Whether a data directory was created in this format.
[[nodiscard]] constexpr bool has_created(unsigned made_in) {
  return made_in == 1;
}

/// Adds the members to `c`, the first configuration of format 2, as they describe themselves. Keeps
/// the features that all of them have, except for versions of types. Returns nothing if a member
/// is absent and needed.
[[nodiscard]] std::optional<raft::configuration> begin_format_2(
    raft::configuration c,
    const membership_setup& own,
    const std::map<node_id, peer_hello>& connected,
    absl::FunctionRef<bool(const std::string& name)> may_be_absent);

/// Whether the feature is on in a log of format 1. The five original types are, and so are users'
/// types.
[[nodiscard]] bool has(const std::string& feature);

}  // namespace atomix::actors::format_1

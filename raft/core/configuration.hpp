// SPDX-License-Identifier: Apache-2.0
/// \file Configurations as the data of entries.
///
///     configuration = %x01 voters outgoing learners
///                   | %x02 voters outgoing learners cluster facts features limits
///     voters, outgoing, learners = count *node       ; ascending
///     cluster       = text                           ; not empty
///     facts         = *(uuid name address)           ; of each member, ascending by its number
///     features      = count *text                    ; ascending
///     limits        = count *(text value)            ; ascending by name
///     text, uuid, name, address = count *OCTET
///     count, node, value = varint                    ; 7 bits a byte, low bits first
///
/// More fields are stored among the limits, so that older versions carry them along: "restored at",
/// "restored from UUID" with the same value, "founded at", "successor N" and "spare N" for the
/// learner with the decimal number N, and "offer N FEATURE" for member N.
#pragma once

#include "raft/core/entry.hpp"

#include <absl/status/statusor.h>

#include <string>
#include <string_view>

namespace atomix::raft {

/// Encodes a configuration. Members without facts get empty ones.
[[nodiscard]] std::string encode(const configuration& c);

/// Errors: data_loss – the bytes are not a configuration, or are from a later version of this
///         program.
[[nodiscard]] absl::StatusOr<configuration> decode_configuration(std::string_view bytes);

/// Makes `member` a passive or reserve member. Requires: `kind` is not active.
void make_spare(configuration& c, node_id member, member_kind kind);

/// Returns the voters of both halves of a joint configuration, and the learners.
[[nodiscard]] std::set<node_id> members_of(const configuration& c);

}  // namespace atomix::raft

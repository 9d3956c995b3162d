// SPDX-License-Identifier: Apache-2.0
/// \file Describes messages and log entries in one line each, for traces and reports.
#pragma once

#include "sim/service/resources/operation_words.hpp"
#include "sim/world/recording/user_messages.hpp"

#include "raft/core/entry.hpp"
#include "raft/core/message.hpp"

#include <string>
#include <string_view>

namespace atomix::sim {

/// Formats an entry id as `term 3 index 92`.
[[nodiscard]] std::string place_words(const raft::entry_id& id);
/// Describes an entry without its term and index, as in `session 7 #3: lock acquire`.
[[nodiscard]] std::string content_words(const raft::entry& e, const more_words& more = {});
/// Describes a Raft message like `raft::describe`, but also decodes its commands.
[[nodiscard]] std::string message_words(const raft::message& m, const more_words& more = {});
/// Describes the frames of one write to a connection. Bytes that are not frames are only counted.
[[nodiscard]] std::string write_words(
    std::string_view bytes, const more_words& more = {}, const message_describer& describe = {});

}  // namespace atomix::sim

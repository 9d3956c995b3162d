// SPDX-License-Identifier: Apache-2.0
/// \file A command of the log, read in place: nothing is allocated or copied.
#pragma once

#include "raft/base/ids.hpp"
#include "raft/base/shared_bytes.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace atomix::log {
class Command;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::log

namespace atomix::actors {

/// The fields of `log::Command`. Names are valid as long as the bytes that they were read from.
struct command_view {
  session_id session;
  std::uint64_t sequence = 0;
  std::string_view resource;
  std::string_view type;
  shared_bytes operation;
  std::uint64_t replies_seen = 0;
  std::uint64_t events_seen = 0;
  std::string_view caller = {};
  bool unless_held = false;

  /// Returns nothing unless `entry` is a command in its shortest encoding. Protobuf decides what
  /// all other bytes mean, so that every release reads a log alike.
  [[nodiscard]] static std::optional<command_view> in(const shared_bytes& entry);
  [[nodiscard]] static command_view of(const log::Command& parsed);
  friend bool operator==(const command_view&, const command_view&) = default;
};

}  // namespace atomix::actors

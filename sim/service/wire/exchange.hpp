// SPDX-License-Identifier: Apache-2.0
/// \file The kinds of exchange between members, by the frame that begins one.
#pragma once

#include "net/frame.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace atomix::sim {

enum class exchange : std::uint8_t {
  // These exchanges are part of normal work.
  append,
  heartbeat,
  read_index,
  state_hashes,
  room,
  // These are rare.
  hello,
  pre_vote,
  vote,
  timeout_now,
  log_begins,
  newest_snapshot,
  snapshot_part,
};
inline constexpr std::size_t exchanges = static_cast<std::size_t>(exchange::snapshot_part) + 1;

[[nodiscard]] constexpr bool is_frequent(exchange kind) {
  return kind < exchange::hello;
}
/// Returns a name such as "pre-vote".
[[nodiscard]] std::string_view to_string(exchange kind);
/// Returns none for an answer, for a frame of another protocol, and for `Members`: that has no
/// answer and goes to reserves, which only the drill of kinds has.
[[nodiscard]] std::optional<exchange> exchange_begun_by(const net::frame& f);

}  // namespace atomix::sim

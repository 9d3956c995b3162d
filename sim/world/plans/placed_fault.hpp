// SPDX-License-Identifier: Apache-2.0
/// \file Faults that wait until a guest reaches a place in its program. The search draws them.
#pragma once

#include "sim/world/engine/time.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace atomix::sim {

enum class place_kind : std::uint8_t {
  instruction,      ///< the text is the path of a program or library
  system_call,      ///< its name, and that of the thread
  file_call,        ///< a call that changes or syncs a file, with the one before it
  unsynced_output,  ///< the guest sends or prints while a file that it has written is not durable
  line,             ///< a line of its output
};

/// As scenario files have them.
inline constexpr std::array<std::string_view, 5> place_kind_names{
    "instruction", "system-call", "file-call", "unsynced-output", "line"};

/// It means the same in every run, so its text has no numbers that vary.
struct program_place {
  place_kind kind = place_kind::line;
  std::string text;
  std::uint64_t offset = 0;  ///< of an instruction, in its file
  std::uint64_t code = 0;    ///< the four bytes there, by which a changed file is noticed

  /// Returns a text such as "at byte 0x1a2b of libdb.so".
  [[nodiscard]] std::string words() const;
  friend auto operator<=>(const program_place&, const program_place&) = default;
};

enum class placed_effect : std::uint8_t { hold, kill, power_cut, pause, isolation };

inline constexpr std::array<std::string_view, 5> placed_effect_names{
    "hold", "kill", "power-cut", "pause", "isolate"};

/// Whether a place of this kind has a thread that can be held. No other effect waits for these.
[[nodiscard]] constexpr bool is_place_of_thread(place_kind kind) {
  return kind == place_kind::instruction || kind == place_kind::system_call;
}

/// It waits from `start` on, and fires at most once.
struct placed_fault {
  std::size_t node = 0;  ///< its position among the nodes
  sim_time start = 0;
  program_place at;
  std::uint64_t skip = 0;  ///< so often the place is passed first
  placed_effect effect = placed_effect::hold;
  sim_duration length = 0;  ///< of the hold, the pause or the isolation, or until the restart
  sim_duration delay = 0;   ///< between the place and the effect; 0 for a hold
  /// Bits: the positions of the nodes that it hits. 0: the node at the place, as for every hold.
  std::uint64_t victims = 0;

  [[nodiscard]] std::uint64_t hit_nodes() const { return victims == 0 ? bit_of(node) : victims; }
  friend bool operator==(const placed_fault&, const placed_fault&) = default;
};

/// Returns one printable line, in which each number, also a hexadecimal one, has become "#".
[[nodiscard]] std::string without_numbers(std::string_view text);
/// Returns one line for each fault.
[[nodiscard]] std::string placed_text(
    std::span<const placed_fault> faults, std::span<const user_node> nodes);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file The commands by which `atomix::of` listens to a resource. The machine's host applies them.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/machine.hpp"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::resources {

/// Encoded as the position 255, which no list has, then 1 or 0 for `adds`, then the listener in
/// eight bytes, lowest first.
struct listener_command {
  bool adds = false;
  std::uint64_t listener = 0;

  /// A command that every machine refuses as unknown.
  static constexpr std::string_view unknown = "\xff";

  [[nodiscard]] std::string encode() const {
    std::string bytes{unknown};
    bytes += adds ? '\1' : '\0';
    for (unsigned shift = 0; shift < 64; shift += 8)
      bytes += static_cast<char>(listener >> shift);
    return bytes;
  }
  /// Returns nothing for any other operation.
  [[nodiscard]] static std::optional<listener_command> decode(std::string_view bytes) {
    if (bytes.size() != 10 || !bytes.starts_with(unknown)) return std::nullopt;
    if (bytes[1] != '\0' && bytes[1] != '\1') return std::nullopt;
    listener_command found{.adds = bytes[1] == '\1'};
    for (std::size_t i = 0; i < 8; ++i)
      found.listener |= std::uint64_t{static_cast<unsigned char>(bytes[2 + i])} << (8 * i);
    return found;
  }
  [[nodiscard]] std::string_view name() const { return adds ? "listen" : "unlisten"; }
};

namespace detail {

template <class Command>
concept names_listener = requires(const Command& command) {
  { command.listener() } -> std::same_as<std::uint64_t>;
};

template <class... Commands>
constexpr bool has_listener_commands(op_list<Commands...> /*list*/) {
  return (names_listener<Commands> || ...);
}

template <class M>
constexpr bool find_takes_listeners() {
  if constexpr (requires { M::takes_listeners; }) {
    return M::takes_listeners;
  } else {
    return events_of<M>::size > 0 && !has_listener_commands(typename M::commands{});
  }
}

}  // namespace detail

/// Whether the host keeps the listeners of a machine. It does for a machine with events, unless a
/// command has a field `uint64 listener`: such a machine keeps its listeners itself. An optional
/// `static constexpr bool takes_listeners` overrides this rule.
template <class M>
concept takes_listeners = detail::find_takes_listeners<M>();

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file How a built-in machine learns the time of day. It names the time that it waits for. When
/// the leader's clock shows that time, the leader writes its clock reading into the log. Times are
/// milliseconds since 1970 (UTC).
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/contexts.hpp"

#include <concepts>
#include <cstdint>
#include <optional>

namespace atomix::resources {

/// `on_time_of_day` is called only with a time that is not before the awaited one, and must move
/// the awaited time beyond it. Times may go backwards: the clocks of leaders differ.
/// Older releases skip these entries, so a machine awaits nothing before the version of its type
/// that adds this.
template <class M>
concept awaits_time_of_day = requires(M m, commit_context& context, std::uint64_t ms) {
  { m.awaited_time_of_day() } -> std::same_as<std::optional<std::uint64_t>>;
  m.on_time_of_day(context, ms);
};

}  // namespace atomix::resources

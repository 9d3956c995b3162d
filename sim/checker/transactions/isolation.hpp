// SPDX-License-Identifier: Apache-2.0
/// \file The levels of isolation (Adya 1999; Cerone and Gotsman 2016).
#pragma once

#include <absl/status/statusor.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::checker {

/// Each family forbids what those before it do.
enum class isolation_family : std::uint8_t { read_uncommitted, read_committed, snapshot, serial };

/// What orders transactions. Each includes those before it.
enum class order_basis : std::uint8_t { values, process, real_time };

struct isolation {
  isolation_family family = isolation_family::serial;
  order_basis order = order_basis::real_time;

  [[nodiscard]] bool implies(const isolation& other) const {
    return family >= other.family && order >= other.order;
  }
  [[nodiscard]] std::string name() const;
  friend bool operator==(const isolation&, const isolation&) = default;
};

/// No level implies a later one.
inline constexpr std::array<isolation, 8> isolation_levels{{
    {isolation_family::read_uncommitted, order_basis::values},
    {isolation_family::read_committed, order_basis::values},
    {isolation_family::snapshot, order_basis::values},
    {isolation_family::serial, order_basis::values},
    {isolation_family::snapshot, order_basis::process},
    {isolation_family::serial, order_basis::process},
    {isolation_family::snapshot, order_basis::real_time},
    {isolation_family::serial, order_basis::real_time},
}};

/// Takes capitals and spaces too, as in SQL. An empty name means strict-serializable.
/// Errors: invalid_argument, with the names of all levels.
[[nodiscard]] absl::StatusOr<isolation> parse_isolation(std::string_view name);
/// Whether `name` is repeatable-read, which stands for serializable.
[[nodiscard]] bool is_repeatable_read(std::string_view name);

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file The settings of a run's hosts. A system with servers and clients of its own derives from
/// them, and so gets its further settings into scenario files and under the shrinker.
#pragma once

#include "sim/world/engine/time.hpp"
#include "sim/world/hosts/simulated_host.hpp"

#include "raft/base/prng.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

inline constexpr std::uint64_t no_limit = ~std::uint64_t{0};
inline constexpr sim_duration duration_max = 2'592'000 * second;  ///< 30 days
inline constexpr std::uint64_t hosts_max = 9;  ///< the most replicas, and the most clients

enum class presence : std::uint8_t {
  needed,
  optional,  ///< without the field, its default applies
};

/// A number in a scenario file. Its range is somewhat wider than what runs draw, because files may
/// be written by hand. Beyond it, runs would report false violations.
struct number_field {
  const char* name;
  std::uint64_t least;
  std::uint64_t most;
  presence when = presence::optional;
  std::span<const std::string_view> names = {};  ///< if any, files hold these in place of 0, 1, ...
};

constexpr number_field named_field(const char* name, std::span<const std::string_view> names) {
  return {name, 0, names.size() - 1, presence::optional, names};
}

inline constexpr number_field grain_field{"grain_ns", 1, 5 * millisecond};
inline constexpr number_field step_field{"step_ns", 0, 200 * microsecond};

class scenario_fields;
class any_settings;

/// As they are, these settings describe a system that has only nodes.
struct system_settings : hardware_options {
  std::size_t replicas = 0;
  std::size_t clients = 0;
  sim_duration grain = 1;  ///< time passes in steps of this size
  sim_duration step = 0;   ///< about how long a step of an actor takes

  system_settings() = default;
  system_settings(const system_settings&) = default;
  system_settings& operator=(const system_settings&) = default;
  virtual ~system_settings() = default;
  [[nodiscard]] virtual std::unique_ptr<system_settings> clone() const;

  // For scenario files.
  using number_visitor = std::function<void(const number_field&, std::uint64_t& number)>;
  /// Visits the numbers of this kind of system, always in one order. `visit` may change them.
  virtual void each_number(const number_visitor& visit);
  /// Refuses numbers that do not fit together.
  virtual void expect_sound(const scenario_fields& /*file*/) const {}
  /// Rewrites the fields of this kind of system in a file of format 1.
  virtual void convert_format_1(
      nlohmann::json& file, const std::vector<std::string>& programs) const;

  // For shrinkers. A result of false means that nothing has changed.
  /// Returns these settings with all knobs reset to their defaults, and then with each single one.
  /// It omits results that equal these settings.
  [[nodiscard]] virtual std::vector<any_settings> more_usual() const;
  /// Lowers the limits that calls have to reach, so that fewer calls reach them.
  virtual bool lower_limits() { return false; }
  /// Lets all replicas come back after the faults.
  virtual bool heal_all() { return false; }
  /// Draws anew which replicas come back after the faults.
  virtual void draw_healed(prng& /*rng*/) {}
};

/// Holds settings of any kind, and copies them like a value.
class any_settings {
 public:
  any_settings() : any_settings(system_settings{}) {}
  explicit any_settings(const system_settings& settings) : held_(settings.clone()) {}
  any_settings(const any_settings& other) : held_(other->clone()) {}
  any_settings(any_settings&&) noexcept = default;
  any_settings& operator=(const any_settings& other) { return *this = any_settings{other}; }
  any_settings& operator=(any_settings&&) noexcept = default;
  ~any_settings() = default;

  system_settings& operator*() { return *held_; }
  const system_settings& operator*() const { return *held_; }
  system_settings* operator->() { return held_.get(); }
  const system_settings* operator->() const { return held_.get(); }

 private:
  std::unique_ptr<system_settings> held_;  // null only after a move
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file A fault plan as people write it, in TOML: docs/use/fault_plans.md.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

#include <absl/status/statusor.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

/// The bounds between which a duration is drawn.
struct duration_range {
  sim_duration least = 0;
  sim_duration most = 0;
};

/// A name in a plan: "n2", "leader", "any-client", "primary".
struct plan_target {
  /// The last three refer to a user's nodes. `resolve_names` turns each `unknown` into `nodes` or
  /// `tagged`.
  enum class among : std::uint8_t { servers, leader, followers, clients, nodes, tagged, unknown };
  enum class pick : std::uint8_t { one, any, each, all };

  std::string name;
  among hosts = among::servers;
  pick which = pick::one;
  std::size_t number = 0;      ///< for `one`, from 0
  std::size_t first_node = 0;  ///< for `nodes`: where their role begins
  std::size_t nodes = 0;       ///< for `nodes`: the size of their role
  std::size_t line = 0;
};

struct plan_action {
  enum class form : std::uint8_t {
    targets,    ///< a name or a list of names
    partition,  ///< lists of names
    one_way,    ///< two lists of names
    random,     ///< names of kinds
  };

  const char* key = "";
  form takes = form::targets;
  fault_kind of_server = fault_kind::cut;
  std::optional<fault_kind> of_client = fault_kind::cut;
  std::uint64_t detail = 0;
};

struct plan_step {
  std::size_t line = 0;
  plan_action action;
  std::vector<std::vector<plan_target>> lists;
  std::set<fault_kind> kinds;  ///< for `random`
  std::string name_of_action;  ///< for `actions`
  std::optional<duration_range> at;
  duration_range length{2 * second, 2 * second};
  std::optional<duration_range> every;
  std::optional<std::size_t> times;
  std::string when;                     ///< each round waits until a node gets this tag
  std::optional<duration_range> after;  ///< the further delay after the tag

  [[nodiscard]] duration_range start() const {
    const sim_time usual = when.empty() ? 2 * second : 0;
    return at.value_or(duration_range{usual, usual});
  }
};

struct plan_file {
  std::string path;
  // 0: the file does not say.
  std::size_t servers = 0;
  std::size_t clients = 0;
  sim_duration time = 0;
  std::vector<plan_step> steps;
};

[[nodiscard]] inline bool shapes_whole_run(fault_kind kind) {
  return needs_operator(kind) || costs_replicas(kind) || kind == fault_kind::hunted_newcomer
         || kind == fault_kind::read_error;
}

/// Normalizes a name or a tag for comparison: lower case, with '-' for '_'.
[[nodiscard]] std::string spelled(std::string_view word);

/// Returns the error "PATH, line N: `what`".
[[nodiscard]] absl::Status plan_error(
    const std::string& path, std::size_t line, const std::string& what);

/// Errors: invalid_argument, with the line and what is expected there.
[[nodiscard]] absl::StatusOr<plan_file> parse_plan(
    const std::string& bytes, const std::string& path);
[[nodiscard]] absl::StatusOr<plan_file> read_plan(const std::string& path);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file The options of a user's own nodes in an experiment, and faults that the test aims at them.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace atomix::testing {

/// The settings of `experiment::nodes`.
struct node_options {
  /// False: no drawn fault aims at these nodes. Their links to other nodes still fail.
  bool faults = true;
  /// Faults may also destroy what these nodes have synced: `bit-rot`, `stray-write`, `bad-sector`,
  /// `emptied-disk` and `lost-disk`. Few systems are built to survive that.
  bool disk_damage = false;
  /// These nodes start only when the faults have ended, and must return ok: after an error they
  /// start again, up to 15 times within 30 s. Use them to check that the system has recovered.
  bool after_faults = false;
  /// The names of the nodes, one for each. By default they are the role's name and a number.
  std::vector<std::string> names = {};
};

/// A step of a fault plan, for `experiment::step`. The words are those of docs/use/fault_plans.md.
struct fault_step {
  std::string fault;                     ///< "kill", "isolate", "partition", ...
  std::vector<std::string> targets;      ///< nodes, roles or tags; for "random", kinds of faults
  std::vector<std::string> others = {};  ///< the second list of "partition" and "one-way"
  std::string when = {};                 ///< a tag: the step waits until a node gets it
  std::chrono::milliseconds after{0};    ///< with `when`: the longest further wait, which is drawn
  /// When the step begins, or begins to wait. By default after 2 s; with `when`, at once.
  std::optional<std::chrono::milliseconds> at = {};
  std::chrono::milliseconds length{2'000};              ///< how long the fault lasts
  std::optional<std::chrono::milliseconds> every = {};  ///< from one round to the next
  std::optional<std::size_t> times = {};                ///< the number of rounds
};

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
/// \file A plan: the explicit part of a run, drawn before it begins. The cluster, the faults, when
/// which client's program is called, and the seed of everything else.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {
struct scenario;
}  // namespace atomix::sim

namespace atomix::testing {

/// The settings of `check`, `run` and `torture`.
struct options {
  std::uint64_t seed = 1;  ///< the seed of the first run; each further run adds 1
  std::size_t runs = 100;  ///< seeds to try; `check` stops at the first failure
  /// Virtual time with faults; a fault-free period follows.
  std::chrono::milliseconds time{20'000};
  std::size_t nodes = 0;    ///< replicas: [1, 9]; 0: drawn, 1 to 7
  std::size_t clients = 0;  ///< [1, 9]; 0: drawn, 1 to 6
  /// The kinds of faults to inject:
  /// "all", "none", or names as in docs/use/faults.md, separated by commas. Each run takes some.
  /// A name after a minus is left out: "all,-clock-jump".
  std::string faults = "all";
  /// The most further runs spent on shrinking a failure. 0: no shrinking.
  std::size_t shrink_runs = 1'500;
  /// Where the file that replays a failure is written; empty: nowhere.
  std::string directory = ".";
  /// A file as in docs/use/fault_plans.md. It takes the place of `faults` and `time`.
  std::string plan_file = {};
  /// `check` executes each run in a child process, this many at a time. A crash or an endless loop
  /// is then shrunk like any failure, and runs share no memory with the test. 0: in this process.
  std::size_t jobs = 0;
  /// What a power cut may do to changes that were not synced: "posix" is the weakest disk that
  /// POSIX allows, and "ext4" is like that file system with its default options. See
  /// docs/use/files.md.
  std::string disk = "posix";
  /// The most real time spent on shrinking. 0: no limit, or a minute if nodes have a `command`.
  std::chrono::milliseconds shrink_time{0};
  /// No drawn fault of a node lasts longer. Some partitions and pauses of guests last about that
  /// long. 0: a third of `time` for those, and up to 6 s for most others.
  std::chrono::milliseconds longest_fault{0};
  /// Not 0: a drawn `clock-jump` of a node moves only its time of day, ahead or back, by at most
  /// this much.
  std::chrono::milliseconds clock_skew{0};
};

/// The cluster, the faults and the calls of one run. Immutable, and cheap to copy.
class plan {
 public:
  /// For the simulator. Tests get plans from `draw_plan` or `result::smallest`.
  explicit plan(std::shared_ptr<const sim::scenario> what) : what_(std::move(what)) {}
  /// For `plans`: the same plan, which RapidCheck draws again if it starts with this seed.
  plan(const plan& drawn, std::optional<std::uint64_t> rapidcheck_seed)
      : what_(drawn.what_), rapidcheck_seed_(rapidcheck_seed) {}

  /// Returns smaller plans to try when shrinking, the most promising first. All else in them is
  /// unchanged.
  [[nodiscard]] std::vector<plan> smaller() const;
  /// Lists the faults and calls, one per line, and the settings that differ from the defaults.
  [[nodiscard]] std::string to_string() const;
  /// For the simulator: the scenario, valid while this plan lives.
  [[nodiscard]] const sim::scenario& what() const { return *what_; }
  /// For the command that a crash prints. Absent if RapidCheck has not drawn this plan.
  [[nodiscard]] std::optional<std::uint64_t> rapidcheck_seed() const { return rapidcheck_seed_; }

 private:
  std::shared_ptr<const sim::scenario> what_;
  std::optional<std::uint64_t> rapidcheck_seed_;
};

/// Prints `plan::to_string`, so that test frameworks can show a plan.
std::ostream& operator<<(std::ostream& out, const plan& p);

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
/// \file The verdict on one run or many, for all commands and for `atomix::testing`. The rule is in
/// docs/use/campaigns.md.
#pragma once

#include "sim/checker/history/verdict.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::sim {

struct run_counts {
  std::uint64_t runs = 0;
  std::uint64_t found = 0;         ///< runs with violations
  std::uint64_t inconclusive = 0;  ///< other runs that covered too little for a verdict
};

[[nodiscard]] constexpr run_counts one_run(bool has_violation, bool has_doubt) {
  return {1, has_violation ? 1U : 0U, !has_violation && has_doubt ? 1U : 0U};
}

/// Something that was asked for, and was not checked.
struct gap {
  std::string reason;
  std::string remedy;
  const char* claim = nullptr;  ///< for `testing::finding`; null: the general one
};

/// All that a verdict rests on.
struct evidence {
  run_counts counts;
  std::string doubt = {};   ///< why the first inconclusive run is so
  std::uint64_t known = 0;  ///< those of `counts.found` that the user has accepted
  bool is_interrupted = false;
  bool asks_for_faults = false;
  bool has_effective_fault = false;
  std::vector<std::string> idle_kinds = {};  ///< kinds that the user named, and that had no effect
  /// Conditional checks that applied in no run, although no option kept the runs from them.
  std::vector<std::string> idle_checks = {};
  std::vector<gap> gaps = {};  ///< those that only the caller knows
};

struct decision {
  checker::verdict answer = checker::verdict::unknown;
  gap why = {};  ///< if the answer is unknown
};

/// Invalid after a violation, valid if all that was asked for was checked, and otherwise unknown.
[[nodiscard]] decision decide(const evidence& seen);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file Which probes the runs of a campaign reached.
#pragma once

#include "instrumentation/probe.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace atomix::tools {

class probe_tally {
 public:
  /// Of one run.
  void add(const probe_counts& run);
  /// In how many runs each was reached, and how often.
  [[nodiscard]] std::map<std::string, std::uint64_t> runs_by_name() const;
  [[nodiscard]] std::map<std::string, std::uint64_t> times_by_name() const;
  /// From the results of these two. Unknown names are ignored.
  void restore(
      const std::map<std::string, std::uint64_t>& runs,
      const std::map<std::string, std::uint64_t>& times);
  /// The indexes of those that no run reached.
  [[nodiscard]] std::vector<std::size_t> missing() const;
  /// "100 of 102 probes; never: lone-voter, read-overtaken".
  [[nodiscard]] std::string summary() const;
  /// One line each: in how many runs, how often, what.
  [[nodiscard]] std::string table() const;

 private:
  probe_counts runs_{};
  probe_counts times_{};
};

}  // namespace atomix::tools

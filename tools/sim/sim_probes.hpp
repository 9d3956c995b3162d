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
  /// Adds the counts of one run.
  void add(const probe_counts& run);
  /// These return, for each probe, in how many runs it was reached and how often.
  [[nodiscard]] std::map<std::string, std::uint64_t> runs_by_name() const;
  [[nodiscard]] std::map<std::string, std::uint64_t> times_by_name() const;
  /// Restores the tally from the results of the two functions above. Unknown names are ignored.
  void restore(
      const std::map<std::string, std::uint64_t>& runs,
      const std::map<std::string, std::uint64_t>& times);
  /// Returns the indexes of the probes that no run reached.
  [[nodiscard]] std::vector<std::size_t> missing() const;
  /// Returns a text such as "100 of 102 probes; never: lone-voter, read-overtaken".
  [[nodiscard]] std::string summary() const;
  /// Returns a line for each probe: in how many runs it was reached, how often, and what it means.
  [[nodiscard]] std::string table() const;

 private:
  probe_counts runs_{};
  probe_counts times_{};
};

}  // namespace atomix::tools

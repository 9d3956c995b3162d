// SPDX-License-Identifier: Apache-2.0
/// \file The steps of a plan that did nothing, such as the pause of a server that is down. They do
/// not change the verdict, because steps that repeat may well overlap.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

#include <string>
#include <vector>

namespace atomix::sim {

class idle_steps {
 public:
  /// `why` follows the name of the host, as in "was down". Returns false if `f` is no step.
  bool add(const fault& f, const std::string& host, const char* why) {
    constexpr std::size_t kept_max = 5;
    // A hunt strikes many times, and may well miss.
    const bool is_hunt = f.kind == fault_kind::hunted_leader
                         || f.kind == fault_kind::hunted_candidate
                         || f.kind == fault_kind::interrupted_exchange;
    if (!f.is_step || is_hunt) return false;
    if (sentences_.size() < kept_max) {
      sentences_.push_back(
          "a step did nothing: " + facts_of(f.kind).name + " at " + show_time(f.start) + ": " + host
          + " " + why);
    }
    return true;
  }
  /// The first few.
  [[nodiscard]] const std::vector<std::string>& sentences() const { return sentences_; }

 private:
  std::vector<std::string> sentences_;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file The page of `atomix check --report`: a history with its faults, and what the checks found.
#pragma once

#include "sim/checker/check.hpp"
#include "sim/checker/history/anomaly.hpp"
#include "sim/world/record/record.hpp"

#include <absl/status/status.h>

#include <span>
#include <string>

namespace atomix::tools {

class check_page {
 public:
  /// `command` repeats the check.
  check_page(const checker::history& h, std::string command);

  // Operation `i` of the history that was checked is operation `numbers[i]` of the whole one.
  void add(const checker::check_report& report, std::span<const std::size_t> numbers);
  void add(
      const checker::anomaly_report& report,
      std::span<const std::size_t> numbers,
      const std::string& property);
  void add_unchecked(std::size_t calls) {
    record_.title +=
        " (" + std::to_string(calls) + " of the calls name no model, and were not checked)";
  }
  void add_doubt(const std::string& why);

  /// Creates the directory of `path` too.
  [[nodiscard]] absl::Status write(const std::string& path) &&;

 private:
  void add_finding(std::string check, std::string sentence, std::size_t call);

  sim::run_record record_;
  std::vector<std::string> doubts_;
};

}  // namespace atomix::tools

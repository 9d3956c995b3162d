// SPDX-License-Identifier: Apache-2.0
/// \file Counts and judges the assertions and test commands of one life of a node.
#pragma once

#include "sim/guest/roles/sdk/test_schedule.hpp"
#include "sim/guest/roles/verdicts/guest_judge.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace atomix::guest {

class assertion_book {
 public:
  /// See `testing::tally::assertions`.
  using table = std::map<std::string, std::map<std::string, std::uint64_t>>;

  assertion_book(const guest_judge::subject& of, guest_judge& judge) : of_(of), judge_(judge) {}

  /// Takes a message of an SDK.
  void on_message(const std::string& line);
  /// Some run must pass the claim.
  void require(const std::string& claim) { row_of(claim)["required"] = 1; }
  void count_reached(const std::string& claim, bool has_passed);
  /// Returns whether the caller must fail the run. A known failure lets the run go on.
  [[nodiscard]] bool count_failure(const std::string& claim);
  [[nodiscard]] table take_counts() { return std::exchange(counts_, {}); }

 private:
  [[nodiscard]] table::mapped_type& row_of(const std::string& claim);
  void on_setup_complete();

  guest_judge::subject of_;
  guest_judge& judge_;
  table counts_;
};

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file The file of `atomix sim --progress`, from which a campaign continues.
#pragma once

#include "sim/testing/campaign/real_stopwatch.hpp"
#include "sim/testing/campaign/totals.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <utility>

namespace atomix::testing {

struct progress_place {
  std::string path;  ///< empty: there is no file
  /// One line that begins with "atomix sim ". A file with another one is of another campaign.
  std::string settings;
};

/// The file has the settings, the totals and the number of runs. Problems go to the standard error.
class progress_file {
 public:
  /// `sums` are the totals of the campaign, and outlive this. If `is_current` is set, it says
  /// whether the totals that were just read are those of today's programs.
  progress_file(progress_place place, totals& sums, std::function<bool()> is_current = {})
      : place_(std::move(place)), sums_(sums), is_current_(std::move(is_current)) {}

  /// Sets the totals from the file. A file that is damaged or of another campaign is renamed.
  /// Errors: invalid_argument – it cannot be written.
  [[nodiscard]] absl::Status load();
  /// The number of runs that `load` has found.
  [[nodiscard]] std::uint64_t loaded_runs() const { return loaded_runs_; }
  /// Prints an error. Requires: the totals are those of the first `runs`.
  void save(std::uint64_t runs);
  /// Calls `save`, at most twice a second.
  void save_if_due(std::uint64_t runs);

 private:
  [[nodiscard]] absl::Status write(std::uint64_t runs);
  [[nodiscard]] std::optional<std::uint64_t> read(std::istream& file);
  void start_anew();

  progress_place place_;
  totals& sums_;
  std::function<bool()> is_current_;
  real_stopwatch watch_;
  double saved_at_ = 0;
  std::uint64_t loaded_runs_ = 0;
};

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
/// \file The variables that choose what `check` runs.
#pragma once

#include "sim/testing/campaign/progress_file.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace atomix::testing {

/// Of a campaign's runs, a shard executes every `count`th, beginning with the `number`th.
struct shard {
  std::uint64_t number = 1;
  std::uint64_t count = 1;

  /// Returns the position of the shard's run `index` among all runs. Both count from 0.
  [[nodiscard]] std::uint64_t position_of(std::uint64_t index) const {
    return index * count + number - 1;
  }
  [[nodiscard]] std::uint64_t share_of(std::uint64_t runs) const {
    return runs < number ? 0 : (runs - number) / count + 1;
  }
};

/// Reads a text such as "3/16". Errors: invalid_argument, which names the `setting`.
[[nodiscard]] absl::Status parse_shard(const char* setting, const std::string& text, shard& part);

struct environment {
  std::optional<std::uint64_t> seed;     ///< ATOMIX_SEED
  std::optional<std::uint64_t> runs;     ///< ATOMIX_RUNS
  std::optional<std::string> repro;      ///< the content of the file that ATOMIX_REPLAY names
  std::string replay;                    ///< the path in ATOMIX_REPLAY
  std::string trace;                     ///< ATOMIX_TRACE: a file to write
  std::string report;                    ///< ATOMIX_REPORT: a directory for reports
  std::string plan;                      ///< ATOMIX_PLAN: a file
  std::string disk;                      ///< ATOMIX_DISK
  bool is_real = false;                  ///< ATOMIX_WORLD
  std::optional<std::uint64_t> jobs;     ///< ATOMIX_JOBS
  std::optional<std::uint64_t> hang_ms;  ///< ATOMIX_HANG_MS
  shard part;                            ///< ATOMIX_SHARD

  // Only `atomix sim --system` sets the rest.
  std::function<void(const std::string& line)> on_trace;  ///< takes the place of `trace`
  bool survives_interrupts = false;                       ///< the caller prints the summary then
  bool runs_twice = false;                                ///< each seed, and not only the first one
  progress_place progress;
  bool insists_on_repro = false;  ///< never runs seeds in its place, and shrinks it if asked to
};

/// Errors: invalid_argument, with the variable and what it should be.
[[nodiscard]] absl::StatusOr<environment> read_environment();

}  // namespace atomix::testing

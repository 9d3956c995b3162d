// SPDX-License-Identifier: Apache-2.0
/// \file The file that a failure leaves behind. Many tests, programs and processes may write into
/// one directory at once.
#pragma once

#include <absl/status/statusor.h>

#include <cstdint>
#include <string>

namespace atomix::testing {

struct repro_file {
  std::string directory;  ///< is created if needed, with its parents
  std::string program;    ///< the first program of the experiment
  std::uint64_t seed = 0;
  std::string text;  ///< what `sim::to_json` gives
};

/// Writes PROGRAM_seed_N.json; if another test has a file of that name, PROGRAM_seed_N_2.json and
/// so on. What the same test of the same test program left there before is replaced.
///
/// Returns the path. Errors: those of the file system, with the path.
[[nodiscard]] absl::StatusOr<std::string> write_repro_file(const repro_file& file);

/// Whether the repro file with this `text` was written by the running test.
[[nodiscard]] bool is_of_this_test(const std::string& text);

/// Returns the name of a program in a form that is safe in a path.
[[nodiscard]] std::string file_name_of(std::string program);

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
/// \file The file that a failure leaves behind. Many tests, programs and processes may write into
/// one directory at once.
#pragma once

#include <absl/status/statusor.h>

#include <cstdint>
#include <string>

namespace atomix::testing {

struct repro_file {
  std::string directory;  ///< is made, with its parents
  std::string program;    ///< of the experiment, the first one
  std::uint64_t seed = 0;
  std::string text;  ///< what `sim::to_json` gives
};

/// Writes PROGRAM_seed_N.json; if another test has a file of that name, PROGRAM_seed_N_2.json and
/// so on. What the same test of the same test program left there before is replaced.
///
/// Returns the path. Errors: those of the file system, with the path.
[[nodiscard]] absl::StatusOr<std::string> write_repro_file(const repro_file& file);

/// Whether `text`, of such a file, comes from the test that runs.
[[nodiscard]] bool is_of_this_test(const std::string& text);

/// What can be part of a path, in place of the name of a program.
[[nodiscard]] std::string file_name_of(std::string program);

}  // namespace atomix::testing

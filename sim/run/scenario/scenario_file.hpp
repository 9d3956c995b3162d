// SPDX-License-Identifier: Apache-2.0
/// \file Scenario files: a complete scenario and the violation that it shows. A failure writes one,
/// which can be replayed, attached to a report, or kept as a test.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/run/system_under_test.hpp"
#include "sim/world/engine/violations.hpp"

#include <absl/status/statusor.h>

#include <string>
#include <string_view>

namespace atomix::sim {

struct repro {
  scenario what;
  std::string bug;       ///< the name of the bug that was planted, if any
  std::string check;     ///< the property that is violated; empty: none
  std::string sentence;  ///< how it was violated
  /// "CHECKSUM PATH" for each file of the host that guests have read.
  std::vector<std::string> host_files = {};
  std::string written_by = {};  ///< the version that a file names; ignored when one is written
};

/// Returns `r` as JSON, with one line for each fault and each call. Settings that have their
/// defaults are left out.
[[nodiscard]] std::string to_json(const repro& r, const system_description& about);

/// Parses a scenario file. `about` is the system that it was drawn for, and names the programs.
/// Errors: invalid_argument, the message says where the mistake is, and what is expected there.
[[nodiscard]] absl::StatusOr<repro> parse_repro(
    std::string_view text, const system_description& about);

/// Returns the sentences that a replay prints if another version wrote the file; otherwise nothing.
[[nodiscard]] std::string note_on_version(const repro& r);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file The result of a search for other programs, as JSON and as JUnit XML.
#pragma once

#include "sim/checker/history/verdict.hpp"
#include "sim/testing/search.hpp"

#include <absl/status/status.h>

#include <string>

namespace atomix::testing {

[[nodiscard]] checker::verdict verdict_of(const search_result& r);
/// Returns the cause, the violation, the shrunk run, and how to replay it.
[[nodiscard]] std::string text_of_group(const failure_group& group);

/// Creates the directory for scenario files, so that a wrong path shows before the budget is spent.
/// Errors: those of the file system; invalid_argument – two results would go to one file.
[[nodiscard]] absl::Status prepare_result_files(
    const search_options& limits, const std::string& directory);
/// Writes the files and the page that `limits` names. Errors: those of the file system.
[[nodiscard]] absl::Status write_result_files(const search_result& r, const search_options& limits);

}  // namespace atomix::testing

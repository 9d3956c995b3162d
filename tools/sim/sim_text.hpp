// SPDX-License-Identifier: Apache-2.0
/// \file What `atomix sim` reads and prints for every system.
#pragma once

#include "command_line/verdict_codes.hpp"
#include "sim/checker/check.hpp"
#include "sim/run/verdict.hpp"
#include "sim/testing/campaign/progress_file.hpp"

#include <CLI/CLI.hpp>

#include <chrono>
#include <string>

#include "tools/sim/sim_flags.hpp"

namespace atomix::tools {

/// The name of this program in the commands that it prints.
[[nodiscard]] std::string& program_name();

/// These print why `atomix sim` cannot go on, and return its exit code.
int refuse_sim(const std::string& sentence, int code = exit_bad_arguments);
int refuse_sim(const absl::Status& why);
[[nodiscard]] absl::Status read_duration(
    const char* flag, const std::string& text, std::chrono::milliseconds& into);
[[nodiscard]] absl::StatusOr<std::string> read_scenario_file(const std::string& path);
void print_trace_line(const std::string& line);

/// These return "valid", "invalid" or "unknown", and the corresponding exit code.
[[nodiscard]] const char* verdict_name(checker::verdict v);
[[nodiscard]] int verdict_code(checker::verdict v);
/// Returns the reason and the remedy of an unknown verdict; otherwise nothing.
[[nodiscard]] std::string show_gap(const sim::decision& verdict);

/// Returns the tables of `--probes` and `--checks` for a system file, if the flags ask for them.
[[nodiscard]] std::string show_tables(const sim_flags& flags, const testing::tally& sums);

/// Returns what all shards of a campaign have in common, on any machine: the flags that choose its
/// runs, and checksums of its input and of this program. `system` is a `system_file::identity`.
[[nodiscard]] std::string identity_of_campaign(
    const sim_flags& flags, const CLI::App& command, const std::string& system);
/// Returns where a campaign keeps its progress. `settings` are the flags that all its seeds have in
/// common, such as " --time 20s".
[[nodiscard]] testing::progress_place progress_place_of(
    const sim_flags& flags,
    seed_range seeds,
    const std::string& settings,
    const std::string& system = {});

}  // namespace atomix::tools

// SPDX-License-Identifier: Apache-2.0
/// \file What `atomix sim` and `atomix torture` print of a run of our cluster.
#pragma once

#include "sim/run/run.hpp"

#include <map>
#include <span>
#include <string>
#include <vector>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {

[[nodiscard]] std::string how_to_repeat(const sim_flags& flags, std::uint64_t seed);
/// Returns the flags that all seeds have in common, such as " --time 20s --nodes 5".
[[nodiscard]] std::string settings_text(const sim_flags& flags);
/// Escapes what a terminal cannot show, such as the bytes of a key. Line breaks stay.
[[nodiscard]] std::string show_sentence(const std::string& sentence);
/// Returns one line per violation.
[[nodiscard]] std::string show_violations(const std::vector<sim::violation>& found);
/// Returns a text such as "7 kill, 2 halves".
[[nodiscard]] std::string show_faults(const std::map<sim::fault_kind, std::uint64_t>& fired);
/// Returns a text such as "7 kill (5 mattered), 2 halves (2 mattered)".
[[nodiscard]] std::string show_faults(
    const std::map<sim::fault_kind, std::uint64_t>& fired,
    const std::map<sim::fault_kind, std::uint64_t>& mattered);
/// Returns a text such as "12 log.before_sync, 3 node.save_ordered".
[[nodiscard]] std::string show_counts(const std::map<std::string, std::uint64_t>& counts);
[[nodiscard]] std::string show_run(
    const sim::run_report& report,
    const sim::decision& verdict,
    double wall_seconds,
    const std::string& repeat);
/// Returns the catalogue of bugs, one line each.
[[nodiscard]] std::string show_bugs();
/// Returns a text such as "3 replicas, 1 client, 2 faults, 4 calls, 1.2 s".
[[nodiscard]] std::string show_size(const sim::scenario& s);
/// These two return whole lines, and none if there is nothing to say.
[[nodiscard]] std::string show_transactions(std::uint64_t all, std::uint64_t at_port);
[[nodiscard]] std::string show_warnings(std::span<const std::string> sentences);

}  // namespace atomix::tools

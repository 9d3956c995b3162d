// SPDX-License-Identifier: Apache-2.0
/// \file The flags of `atomix sim`, and what it prints.
#pragma once

#include "command_line/verdict_codes.hpp"
#include "sim/checker/check.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verdict.hpp"

#include <chrono>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace atomix::tools {

constexpr const char* faults_help = "all, none, or kinds with commas; all,-KIND leaves one out";

/// The flags of `atomix sim`, which also determine the command that repeats a run.
struct sim_flags {
  std::uint64_t seed = 1;
  std::string seeds;
  std::string replay;
  std::string plan;
  std::string time = "60s";
  std::size_t nodes = 0;
  std::size_t clients = 0;
  std::string faults = "all";
  std::string focus = "random";
  unsigned jobs = 1;
  std::uint64_t until = 0;
  std::string out = ".";
  std::string progress_file;
  std::string report;
  std::size_t reports_max = 3;
  std::size_t shrink_tries = 4'000;
  std::string bug;
  bool list_bugs = false;
  bool probes = false;
  bool checks = false;
  bool twice = false;
  bool trace = false;
  bool disks_lie = false;
  bool shrink = false;
  bool stop_at_first = false;
  std::string system;
  std::string shrink_time = "60s";
  std::string cores_at;
  bool trace_calls = false;
  bool search = false;
  std::string budget;
  std::string json_file;
  std::string junit_file;
};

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

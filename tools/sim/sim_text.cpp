// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/sim_text.hpp"

#include "actors/config/quantities.hpp"

#include "raft/base/crc32c.hpp"
#include "raft/base/utf8.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <fstream>
#include <iostream>
#include <set>
#include <sstream>

namespace atomix::tools {
namespace {

// An edited file makes another campaign, although its path is the same.
std::string checksum_of(const char* what, const std::string& path) {
  if (path.empty()) return {};
  std::ifstream file{path, std::ios::binary};
  std::ostringstream text;
  text << file.rdbuf();
  return absl::StrCat(" # ", what, " ", absl::Hex(crc32c(text.str())));
}

std::string checksums_of_input(const sim_flags& flags, const std::string& system) {
  return checksum_of("plan", flags.plan)
         + (system.empty() ? "" : absl::StrCat(" # system ", absl::Hex(crc32c(system))));
}

}  // namespace

std::string& program_name() {
  static std::string name = "atomix";
  return name;
}

int refuse_sim(const std::string& sentence, int code) {
  std::cerr << "atomix sim: " << sentence << "\n";
  return code;
}

int refuse_sim(const absl::Status& why) {
  return refuse_sim(std::string{why.message()});
}

absl::Status read_duration(
    const char* flag, const std::string& text, std::chrono::milliseconds& into) {
  const auto parsed = parse_seconds(text);
  if (!parsed.ok() || parsed->count() == 0 || *parsed > std::chrono::hours{4}) {
    return absl::InvalidArgumentError(
        absl::StrCat(flag, " wants a duration from 1 ms to 4 hours, such as 60s or 1.5m"));
  }
  into = *parsed;
  return absl::OkStatus();
}

absl::StatusOr<std::string> read_scenario_file(const std::string& path) {
  std::ifstream file{path};
  std::ostringstream text;
  if (file && text << file.rdbuf()) return text.str();
  return absl::InvalidArgumentError(
      "cannot read " + path + "; is it the file that --shrink wrote?");
}

void print_trace_line(const std::string& line) {
  std::cout << escape_invalid_utf8(line, "\\x") << "\n";
}

const char* verdict_name(checker::verdict v) {
  if (v == checker::verdict::unknown) return "unknown";
  return v == checker::verdict::valid ? "valid" : "invalid";
}

int verdict_code(checker::verdict v) {
  if (v == checker::verdict::unknown) return exit_unknown;
  return v == checker::verdict::valid ? exit_valid : exit_violation;
}

std::string show_gap(const sim::decision& verdict) {
  if (verdict.answer != checker::verdict::unknown) return {};
  return absl::StrCat(
      "unknown: ", verdict.why.reason, "\n  remedy       ", verdict.why.remedy, "\n");
}

std::string show_tables(const sim_flags& flags, const testing::tally& sums) {
  const auto table = [](const char* count, const char* what, const testing::named_counts& rows) {
    std::string text = absl::StrFormat("%10s  %s\n", count, what);
    for (const auto& [name, number] : rows)
      absl::StrAppendFormat(&text, "%10d  %s\n", number, visible(name));
    return text;
  };
  return (flags.probes ? table("TIMES", "CLAIM OF SOMETIMES", sums.sometimes) : "")
         + (flags.checks ? table("CALLS", "CHECKED OBJECT", sums.checked_calls) : "");
}

std::string identity_of_campaign(
    const sim_flags& flags, const CLI::App& command, const std::string& system) {
  const std::set<std::string> of_machine{
      "--shard",
      "--out",
      "--corpus",
      "--jobs",
      "--json",
      "--junit",
      "--system",
      "--compose",
      "--images",
      "--plan"};
  std::string text;
  for (const CLI::Option* const each : command.get_options()) {
    if (each->count() != 0 && !of_machine.contains(each->get_name()))
      absl::StrAppend(&text, each->get_name(), " ", absl::StrJoin(each->results(), " "), " ");
  }
  return text + checksums_of_input(flags, system) + checksum_of("program", "/proc/self/exe");
}

testing::progress_place progress_place_of(
    const sim_flags& flags,
    seed_range seeds,
    const std::string& settings,
    const std::string& system) {
  return {
      flags.progress_file,
      absl::StrCat(
          "atomix sim --seeds ",
          seeds.first,
          "..",
          seeds.last,
          settings,
          flags.twice ? " --twice" : "",
          checksums_of_input(flags, system))};
}

}  // namespace atomix::tools

// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/search_command.hpp"

#include "command_line/stopwatch.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/interruption.hpp"
#include "sim/testing/search/result_files.hpp"
#include "sim/testing/search/search_loop.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <string>
#include <utility>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

// Narrows the runs and the files of a campaign to those of one shard.
absl::StatusOr<testing::shard> take_shard(
    const std::string& text, testing::options& how, testing::search_options& limits) {
  testing::shard part;
  if (absl::Status read = testing::parse_shard("--shard", text, part); !read.ok()) return read;
  if (limits.runs != 0 && limits.runs < part.count) {
    return absl::InvalidArgumentError(
        "--shard needs a seed for each shard: give a longer range of --seeds, or a --budget");
  }
  limits.runs = part.share_of(limits.runs);
  how.directory = std::filesystem::path{how.directory} / testing::directory_of_shard(part);
  limits.report = how.directory;
  return part;
}

}  // namespace

void add_search_options(CLI::App& command, sim_flags& flags) {
  command.add_flag(
      "--search",
      flags.search,
      "For guests: learn where the programs go, aim faults there, and shrink each kind of "
      "failure");
  command
      .add_option(
          "--budget",
          flags.budget,
          "Run seeds for this much real time, and group their failures. Default of --search: 60s")
      ->type_name("TIME");
  command
      .add_option(
          "--shard",
          flags.shard,
          "Do a part of the campaign, and keep its results below --out for `atomix sim merge`")
      ->type_name("I/N")
      ->needs("--out")
      ->excludes("--report");
  command
      .add_option(
          "--corpus",
          flags.corpus,
          "Keep what the search learns in this directory, and go on from what is there")
      ->type_name("DIR")
      ->needs("--search");
  command.add_option("--json", flags.json_file, "Write the groups of failures to this file")
      ->type_name("FILE");
  command.add_option("--junit", flags.junit_file, "The same as JUnit XML")->type_name("FILE");
}

bool asks_for_groups(const sim_flags& flags) {
  return flags.search || !flags.budget.empty() || !flags.json_file.empty()
         || !flags.junit_file.empty() || !flags.shard.empty();
}

void apply_flags(const sim_flags& flags, std::optional<seed_range> seeds, testing::options& how) {
  how.seed = seeds ? seeds->first : flags.seed;
  how.runs = seeds ? seeds->size() : 1;
  how.directory = flags.out;
  how.plan_file = flags.plan;
  // The command has checked it.
  read_duration("--shrink-time", flags.shrink_time, how.shrink_time).IgnoreError();
}

int search_system(
    const sim_flags& flags,
    const CLI::App& command,
    searched_system what,
    std::optional<seed_range> seeds) {
  for (const char* flag :
       {"--replay", "--twice", "--trace", "--trace-calls", "--cores-at", "--until", "--progress"}) {
    if (command.count(flag) == 0) continue;
    return refuse_sim(
        absl::StrCat(
            flag,
            " is not for campaigns that group their failures. Use it without --search, --budget, "
            "--shard, --json and --junit. For a system, also leave out --reports-max and known "
            "failures."));
  }
  if (command.count("--corpus") != 0 && flags.corpus.empty())
    return refuse_sim("--corpus needs a directory, and got an empty text");
  testing::search_options limits{
      .runs = seeds ? seeds->size() : 0,
      .aims = flags.search,
      .stops_at_first = flags.stop_at_first,
      .known = what.known,
      .name = what.name,
      .report = flags.report,
      .json_file = flags.json_file,
      .junit_file = flags.junit_file,
      .is_interrupted = sim::is_interrupted,
      .corpus = flags.corpus};
  if (command.count("--reports-max") != 0) limits.reports_max = flags.reports_max;
  if (!flags.budget.empty()) {
    if (const absl::Status read = read_duration("--budget", flags.budget, limits.budget);
        !read.ok())
      return refuse_sim(read);
  } else if (seeds || !flags.search) {
    limits.budget = {};
    limits.runs = std::max<std::uint64_t>(limits.runs, 1);
  }
  testing::options& how = what.how;
  apply_flags(flags, seeds, how);
  how.jobs = std::max(1U, flags.jobs);
  how.shrink_runs = flags.shrink_tries;
  std::optional<testing::shard_identity> shard;
  if (!flags.shard.empty()) {
    const auto part = take_shard(flags.shard, how, limits);
    if (!part.ok()) return refuse_sim(part.status());
    shard = {*part, identity_of_campaign(flags, command, what.identity)};
  }
  const stopwatch watch;
  const testing::search_result r = testing::run_search(std::move(what.system), how, limits, shard);
  const testing::finding problem = r.overall.found.value_or(testing::finding{});
  if (problem.claim == sim::guest_tracing_check)
    return refuse_sim(problem.sentence, exit_internal_error);
  if (problem.claim == "options" && r.overall.runs == 0) return refuse_sim(problem.sentence);
  if (r.ok()) std::cout << verdict_name(checker::verdict::valid) << "\n";
  std::cout << r.text() << absl::StrFormat("  real time: %.1f s\n", watch.seconds());
  std::cout << show_tables(flags, r.overall.sums);
  if (!limits.report.empty()) std::cout << "report: " << limits.report << "/index.html\n";
  return problem.claim == "options" ? exit_internal_error : verdict_code(testing::verdict_of(r));
}

}  // namespace atomix::tools

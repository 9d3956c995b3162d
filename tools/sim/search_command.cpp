// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/search_command.hpp"

#include "command_line/stopwatch.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/interruption.hpp"
#include "sim/testing/search/result_files.hpp"
#include "sim/testing/search/search_loop.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <iostream>
#include <string>

namespace atomix::tools {

void add_search_options(CLI::App& command, sim_flags& flags) {
  for (CLI::Option* const each :
       {command.add_flag(
            "--search",
            flags.search,
            "With --system: learn where the programs go, aim faults there, and shrink each kind of "
            "failure"),
        command
            .add_option(
                "--budget",
                flags.budget,
                "With --system: play runs for this much real time, also after a failure. Default "
                "of --search: 60s")
            ->type_name("TIME"),
        command
            .add_option(
                "--json",
                flags.json_file,
                "With --system: write the groups of failures to this file")
            ->type_name("FILE"),
        command.add_option("--junit", flags.junit_file, "With --system: the same as JUnit XML")
            ->type_name("FILE")})
    each->needs("--system");
}

bool asks_for_search(const sim_flags& flags, const guest::system_file& file) {
  const bool has_known_failures = !file.known.empty() && !flags.seeds.empty()
                                  && flags.replay.empty() && !flags.twice && !flags.trace;
  return flags.search || !flags.budget.empty() || !flags.json_file.empty()
         || !flags.junit_file.empty() || has_known_failures;
}

int search_system(
    const sim_flags& flags, const guest::system_file& file, std::optional<seed_range> seeds) {
  if (!flags.replay.empty() || flags.twice || flags.trace || flags.trace_calls
      || !flags.cores_at.empty()) {
    return refuse_sim(
        "--replay, --twice, --trace, --trace-calls and --cores-at are for single runs. Use them "
        "without --search, --budget, --json and --junit.");
  }
  testing::search_options limits{
      .runs = seeds ? seeds->size() : 0,
      .aims = flags.search,
      .stops_at_first = flags.stop_at_first,
      .known = file.known,
      .name = flags.system,
      .report = flags.report,
      .json_file = flags.json_file,
      .junit_file = flags.junit_file,
      .is_interrupted = sim::is_interrupted};
  if (!flags.budget.empty()) {
    if (const absl::Status read = read_duration("--budget", flags.budget, limits.budget);
        !read.ok())
      return refuse_sim(read);
  } else if (seeds || !flags.search) {
    limits.budget = {};
    limits.runs = std::max<std::uint64_t>(limits.runs, 1);
  }
  testing::options how = file.options;
  how.jobs = std::max(1U, flags.jobs);
  how.shrink_runs = flags.shrink_tries;
  const stopwatch watch;
  const testing::search_result r = testing::run_search(file.experiment, how, limits);
  const testing::finding problem = r.overall.found.value_or(testing::finding{});
  if (problem.claim == sim::guest_tracing_check)
    return refuse_sim(problem.sentence, exit_internal_error);
  if (problem.claim == "options" && r.overall.runs == 0) return refuse_sim(problem.sentence);
  if (r.ok()) std::cout << verdict_name(checker::verdict::valid) << "\n";
  std::cout << r.text() << absl::StrFormat("  real time: %.1f s\n", watch.seconds());
  if (!flags.report.empty()) std::cout << "report: " << flags.report << "/index.html\n";
  return problem.claim == "options" ? exit_internal_error : verdict_code(testing::verdict_of(r));
}

}  // namespace atomix::tools

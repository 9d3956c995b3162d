// SPDX-License-Identifier: Apache-2.0
// `atomix sim`: runs seeds in the simulator and says what they found.
#include "actors/config/quantities.hpp"
#include "command_line/inherited_signals.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/interruption.hpp"

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>

#include <chrono>
#include <csignal>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/sim/commands.hpp"
#include "tools/sim/merge_command.hpp"
#include "tools/sim/search_command.hpp"
#include "tools/sim/sim_text.hpp"
#include "tools/sim/system_command.hpp"

namespace atomix::tools {
namespace {

absl::StatusOr<seed_range> parse_range(const std::string& text) {
  const std::size_t dots = std::min(text.find(".."), text.size());
  const auto first = parse_count(text.substr(0, dots));
  const auto last = parse_count(text.substr(std::min(dots + 2, text.size())));
  if (!first.ok() || !last.ok() || *first > *last)
    return absl::InvalidArgumentError("--seeds wants a range such as 1..200");
  const seed_range range{*first, *last};
  if (range.size() == 0) return absl::InvalidArgumentError("--seeds wants fewer than 2^64 seeds");
  return range;
}

bool is_given(const CLI::App& command, const char* flag) {
  const CLI::Option* const option = command.get_option_no_throw(flag);
  return option != nullptr && option->count() != 0;
}

bool has_guests(const CLI::App& command) {
  return is_given(command, "--system") || is_given(command, "--compose");
}

// Returns why a flag that was given would have no effect; empty if all have one.
std::string complaint_about_flags(const CLI::App& command) {
  const auto refuse = [&command](std::initializer_list<const char*> flags, const char* when) {
    for (const char* flag : flags)
      if (is_given(command, flag)) return absl::StrCat(flag, " has no effect ", when);
    return std::string{};
  };
  if (!has_guests(command)) {
    for (const char* flag : {"--search", "--trace-calls", "--cores-at"})
      if (is_given(command, flag)) return absl::StrCat(flag, " requires --system or --compose");
  }
  if (command.count("--replay") != 0) {
    return refuse(
        {"--seed",
         "--seeds",
         "--time",
         "--nodes",
         "--clients",
         "--faults",
         "--focus",
         "--progress"},
        "with --replay: edit the file instead");
  }
  if (command.count("--seeds") != 0)
    return refuse({"--seed", "--until", "--trace"}, "with --seeds: leave out one of the two");
  return refuse({"--progress"}, "without --seeds");
}

int sim_command(
    const sim_flags& flags, const CLI::App& command, const std::optional<built_in_system>& ours) {
  if (const std::string wrong = complaint_about_flags(command); !wrong.empty())
    return refuse_sim(wrong);
  std::optional<seed_range> seeds;
  if (!flags.seeds.empty()) {
    const auto range = parse_range(flags.seeds);
    if (!range.ok()) return refuse_sim(range.status());
    seeds = *range;
  }
  std::chrono::milliseconds shrink_time{0};
  if (const absl::Status s = read_duration("--shrink-time", flags.shrink_time, shrink_time);
      !s.ok())
    return refuse_sim(s);
  std::vector<int> signals{SIGINT, SIGTERM};
  if (!was_ignored_at_start(SIGHUP)) signals.push_back(SIGHUP);
  sim::interrupt_at(signals, exit_unknown);
  if (has_guests(command)) return run_system(flags, command, seeds);
  if (ours) return ours->run(flags, command, seeds);
  return refuse_sim(
      "give --system FILE or --compose FILE. To simulate a cluster of Atomix, install the package "
      "atomix-server, or build the targets atomix and atomix-sim");
}

}  // namespace

void add_sim_command(CLI::App& app, int& exit_code, const std::optional<built_in_system>& ours) {
  auto flags = std::make_shared<sim_flags>();
  CLI::App* const command = app.add_subcommand(
      "sim",
      "Run a simulated system with faults from a seed and check what its clients see.\n"
      "Exit codes: 0 valid, 1 a violation, 2 unknown (not all was checked), "
      "254 wrong arguments, 255 internal error.");
  command->add_option("--seed", flags->seed, "Seed of the run")->capture_default_str();
  command->add_option("--seeds", flags->seeds, "A range of seeds, A..B, instead of one");
  command->add_option("--replay", flags->replay, "Replay a scenario file of --shrink");
  command
      ->add_option(
          "--time", flags->time, "Simulated time with faults. A system has its own default")
      ->capture_default_str();
  command
      ->add_option(
          "--faults", flags->faults, std::string{faults_help} + ". A system has its own default")
      ->capture_default_str();
  command->add_option("--plan", flags->plan, "Play the faults of this TOML file")
      ->excludes("--faults", "--replay");
  command->add_option("--jobs", flags->jobs, "Runs of a campaign at a time")->capture_default_str();
  command->add_flag("--stop-at-first", flags->stop_at_first, "End a campaign at its first failure");
  command->add_option(
      "--progress",
      flags->progress_file,
      "Store the progress of a campaign in this file, and continue from it");
  command->add_flag(
      "--shrink", flags->shrink, "Shrink a failing run and write it to a scenario file");
  command->add_option("--shrink-tries", flags->shrink_tries, "Runs that --shrink may try")
      ->capture_default_str();
  command->add_option("--shrink-time", flags->shrink_time, "Real time that --shrink may take")
      ->capture_default_str();
  command->add_option(
      "--report",
      flags->report,
      "Write what happened as pages, histories and traces below this directory");
  command
      ->add_option(
          "--reports-max", flags->reports_max, "Failing seeds of a campaign that get a report")
      ->capture_default_str()
      ->needs("--report");
  command->add_option("--out", flags->out, "Directory for scenario files and for shards")
      ->capture_default_str();
  command->add_flag("--twice", flags->twice, "Run each seed twice and compare the traces");
  command->add_flag("--trace", flags->trace, "Print the plan of faults and the trace");
  command->add_option("--until", flags->until, "End after this many events and actor steps");
  command->add_flag(
      "--probes",
      flags->probes,
      "Print how often each rare situation, or claim of sometimes, was reached");
  command->add_flag(
      "--checks", flags->checks, "Print how often each conditional check or model applied");
  command->add_flag("--lying-disks", flags->disks_lie, "Run with disks that lose synced data");
  add_system_options(*command, *flags);
  add_search_options(*command, *flags);
  if (ours) ours->add_options(*command, *flags);
  add_merge_command(*command, exit_code);
  command->callback([flags, command, ours, &exit_code] {
    if (!command->get_subcommands().empty()) return;
    if (!flags->plan.empty() && command->count("--time") == 0) flags->time.clear();
    exit_code = sim_command(*flags, *command, ours);
  });
}

}  // namespace atomix::tools

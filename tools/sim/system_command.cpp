// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/system_command.hpp"

#include "command_line/stopwatch.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/testing/campaign/campaign.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/testing/node_system.hpp"
#include "sim/testing/system_files/system_file.hpp"
#include "sim/world/nodes/guest_stage.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "tools/sim/search_command.hpp"

namespace atomix::tools {

namespace {

std::string flags_of_files(const sim_flags& flags) {
  std::string text;
  for (const std::string& each : flags.files_of_system()) {
    absl::StrAppend(
        &text, flags.compose.empty() ? " --system " : " --compose ", sim::shell_word(each));
  }
  return flags.images.empty() ? text : text + " --images " + sim::shell_word(flags.images);
}

// Returns the flags that all seeds have in common.
std::string settings_of_system(const sim_flags& flags, const CLI::App& command) {
  std::string text = flags_of_files(flags);
  for (const char* flag : {"--time", "--faults", "--plan", "--until"}) {
    if (command.count(flag) != 0) {
      absl::StrAppend(
          &text, " ", flag, " ", sim::shell_word(command.get_option(flag)->as<std::string>()));
    }
  }
  return flags.disks_lie ? text + " --lying-disks" : text;
}

// The library asks with the variable that a test would set.
std::string command_of_system(
    const sim_flags& flags,
    const CLI::App& command,
    const std::string& variable,
    const std::string& value) {
  const std::string start = sim::shell_word(program_name()) + " sim";
  if (variable == "ATOMIX_REPLAY")
    return absl::StrCat(start, flags_of_files(flags), " --replay ", sim::shell_word(value));
  const std::string text = start + settings_of_system(flags, command);
  if (variable == "ATOMIX_RUNS") return absl::StrCat(text, " --seeds ", flags.seeds, " --twice");
  return absl::StrCat(text, " --seed ", value);
}

// Failures that are known, or that each get a report, have to be told apart.
bool needs_groups(const sim_flags& flags, const CLI::App& command, const guest::system_file& file) {
  const bool is_campaign = !flags.seeds.empty() && !flags.twice;
  return asks_for_groups(flags)
         || (is_campaign && (!file.known.empty() || command.count("--reports-max") != 0));
}

absl::StatusOr<testing::environment> choices_of(
    const sim_flags& flags,
    const CLI::App& command,
    std::optional<seed_range> seeds,
    const std::string& identity) {
  testing::environment chosen;
  if (seeds) {
    chosen.progress =
        progress_place_of(flags, *seeds, settings_of_system(flags, command), identity);
  }
  chosen.report = flags.report;
  chosen.runs_twice = flags.twice;
  if (!seeds) chosen.seed = flags.seed;
  if (flags.trace || flags.trace_calls) chosen.on_trace = print_trace_line;
  chosen.survives_interrupts = true;
  if (flags.replay.empty()) return chosen;
  const auto text = read_scenario_file(flags.replay);
  if (!text.ok()) return text.status();
  chosen.repro = *text;
  chosen.replay = flags.replay;
  chosen.insists_on_repro = true;
  chosen.seed.reset();
  return chosen;
}

int tell_result(const testing::result& r, const sim_flags& flags, double seconds) {
  const std::string claim = r.ok() ? "" : r.found->claim;
  if (claim == "options") return refuse_sim(r.found->sentence);
  if (claim == sim::guest_tracing_check) return refuse_sim(r.found->sentence, exit_internal_error);
  const checker::verdict failure =
      r.is_unknown() ? checker::verdict::unknown : checker::verdict::invalid;
  const checker::verdict answer = r.ok() ? checker::verdict::valid : failure;
  if (r.ok()) std::cout << verdict_name(answer) << "\n";
  std::cout << r.text();
  if (flags.seeds.empty() && r.runs != 0)
    std::cout << absl::StrFormat("  trace hash: %016x\n", r.trace_hash);
  std::cout << absl::StrFormat("  real time: %.1f s\n", seconds) << show_tables(flags, r.sums);
  return verdict_code(answer);
}

}  // namespace

void add_system_options(CLI::App& command, sim_flags& flags) {
  CLI::Option* const system =
      command
          .add_option(
              "--system",
              flags.system,
              "Test the unmodified programs of this TOML file. Begin with --search")
          ->type_name("FILE");
  CLI::Option* const compose =
      command
          .add_option(
              "--compose",
              flags.compose,
              "Test the services of this Docker Compose file. Repeat it for override files")
          ->type_name("FILE")
          ->allow_extra_args(false)
          ->excludes(system);
  command.add_option("--images", flags.images, "With --compose: look for images here first")
      ->type_name("DIR")
      ->needs(compose);
  command
      .add_flag("--trace-calls", flags.trace_calls, "For guests: --trace, with each system call")
      ->excludes("--seeds");
  command
      .add_option(
          "--cores-at",
          flags.cores_at,
          "For guests: write a core file of each process at this moment of the trace")
      ->type_name("TIME")
      ->excludes("--seeds");
}

int run_system(const sim_flags& flags, const CLI::App& command, std::optional<seed_range> seeds) {
  guest::debugging debug{flags.trace_calls};
  for (const std::string& output :
       {flags.report, flags.out, flags.json_file, flags.junit_file, flags.corpus})
    if (!output.empty()) debug.outputs.push_back(output);
  absl::Status fits = flags.cores_at.empty()
                          ? absl::OkStatus()
                          : read_duration("--cores-at", flags.cores_at, debug.cores_at.emplace());
  const std::string name = flags.compose.empty() ? flags.system : flags.compose.front();
  auto file = flags.compose.empty() ? guest::read_system_file(name, debug)
                                    : guest::read_compose_files(flags.compose, flags.images, debug);
  if (!file.ok()) return refuse_sim(file.status());
  const bool has_other_faults =
      command.count("--faults") + command.count("--plan") + command.count("--replay") != 0;
  if (!has_other_faults && !file->idle_setting.empty())
    return refuse_sim(absl::StrCat(visible(name), ", ", file->idle_setting));
  testing::options& how = file->options;
  if (command.count("--time") != 0) fits.Update(read_duration("--time", flags.time, how.time));
  if (command.count("--faults") != 0) how.faults = flags.faults;
  const auto chosen = choices_of(flags, command, seeds, file->identity);
  fits.Update(chosen.status());
  if (!fits.ok()) return refuse_sim(fits);
  testing::tested_system system = testing::system_of_nodes(file->experiment);
  system.disks_lie = flags.disks_lie;
  system.until_event = flags.until;
  testing::hints() = {
      std::bind_front(command_of_system, std::cref(flags), std::cref(command)),
      "with --trace: the trace; with --report DIR: a page; with --shrink: a smaller run",
      "disk = \"ext4\"",
      "--trace shows their output."};
  if (needs_groups(flags, command, *file)) {
    return search_system(
        flags, command, {std::move(system), how, name, file->known, file->identity}, seeds);
  }
  apply_flags(flags, seeds, how);
  how.jobs = seeds ? std::max(1U, flags.jobs) : 0;
  how.shrink_runs = flags.shrink ? flags.shrink_tries : 0;
  for (const char* flag : {"--shrink-time", "--shrink-tries", "--out"}) {
    if (command.count(flag) != 0 && !flags.shrink)
      return refuse_sim(absl::StrCat(flag, " has no effect without --shrink"));
  }
  const stopwatch watch;
  testing::result r = testing::simulate(std::move(system), how, *chosen);
  const auto opens_core = [](const std::string& warning) {
    return warning.starts_with("gdb ");
  };
  if (debug.cores_at && std::ranges::none_of(r.sums.warnings, opens_core)) {
    const sim::gap no_core{
        "no core file was written, because no guest ran at or after --cores-at",
        "Choose an earlier moment."};
    if (!r.ok()) std::cerr << "atomix sim: " << no_core.reason << "\n";
    testing::judge(r, {.counts = {r.runs}, .gaps = {no_core}}, testing::extent::part);
  }
  return tell_result(r, flags, watch.seconds());
}

}  // namespace atomix::tools

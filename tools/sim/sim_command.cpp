// SPDX-License-Identifier: Apache-2.0
// `atomix sim`: runs seeds in the simulator and says what they found.
#include "actors/config/quantities.hpp"
#include "command_line/inherited_signals.hpp"
#include "command_line/stopwatch.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/bug_zoo.hpp"
#include "sim/run/divergence.hpp"
#include "sim/run/interruption.hpp"
#include "sim/run/run.hpp"
#include "sim/run/scenario/scenario_file.hpp"
#include "sim/testing/accidents/progress_watch.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/world/plans/fault_list.hpp"

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <chrono>
#include <csignal>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/simulator_commands.hpp"
#include "tools/sim/sim_campaign.hpp"
#include "tools/sim/sim_failure.hpp"
#include "tools/sim/sim_report.hpp"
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

// The seed that this thread runs, for the message after a crash.
thread_local std::uint64_t present_seed = 0;

void report_crash(int signal) {
  constexpr std::string_view head = "The simulator was running seed ";
  std::array<char, 24> digits{};
  const auto end = std::to_chars(digits.begin(), digits.end() - 1, present_seed).ptr;
  *end = '\n';
  static_cast<void>(!write(STDERR_FILENO, head.data(), head.size()));
  const auto size = static_cast<std::size_t>(end - digits.begin()) + 1;
  static_cast<void>(!write(STDERR_FILENO, digits.data(), size));
  // Then end the process as the signal would without a handler.
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

sim::decision verdict_on(
    const sim::run_report& report, const sim_flags& flags, const sim::run_options& options) {
  const testing::totals one = totals_of(report);
  sim::evidence seen =
      flags.replay.empty() ? evidence_of(one, options, flags.faults) : testing::evidence_of(one);
  if (!report.judged) {
    seen.counts.inconclusive = 0;
    seen.gaps.push_back({"--until ended the run before it was checked", "Leave out --until."});
  }
  return sim::decide(seen);
}

int run_scenario(const sim_flags& flags, const sim::scenario& what, sim::run_options options) {
  present_seed = what.seed;
  options.checkpoints = flags.twice;
  options.until_event = flags.until;
  options.record = !flags.report.empty();
  if (flags.trace) {
    std::cout << what.faults_text();
    options.trace = print_trace_line;
  }
  const stopwatch watch;
  testing::progress_watch::note(absl::StrCat("playing seed ", what.seed));
  const sim::run_report report = sim::run(what, options);
  const sim::decision verdict = verdict_on(report, flags, options);
  std::cout << show_run(report, verdict, watch.seconds(), how_to_repeat(flags, what.seed));
  if (flags.replay.empty() && report.ok())
    std::cout << show_absent_faults(flags.faults, totals_of(report));
  if (flags.probes) std::cout << table_of_probes(totals_of(report));
  if (flags.checks) std::cout << table_of_checks(totals_of(report));
  options.trace = nullptr;
  if (flags.twice) {
    const auto parted = sim::find_divergence(what, options, report);
    if (sim::is_interrupted()) {
      const sim::decision cut_short = verdict_on(report, flags, options);
      std::cout << "  twice        " << (report.ok() ? show_gap(cut_short) : "interrupted\n");
      return verdict_code(cut_short.answer);
    }
    if (parted) {
      std::cout << parted->words();
      return exit_violation;
    }
    std::cout << "  twice        the same trace hash\n";
  }
  std::optional<sim::shrunk> small;
  if (!report.ok() && flags.shrink) small = make_small(report, options, flags);
  if (options.record && !write_reports(report, small, options, flags)) return exit_internal_error;
  return verdict_code(verdict.answer);
}

bool plant_bug(const std::string& name) {
  const sim::zoo_entry* const found = sim::find_bug(name);
  if (found == nullptr) return false;
  plant(found->planted);
  return true;
}

int replay(const sim_flags& flags, const sim::run_options& options) {
  const auto text = read_scenario_file(flags.replay);
  if (!text.ok()) return refuse_sim(text.status());
  const auto found = sim::parse_repro(*text);
  if (!found.ok())
    return refuse_sim(absl::StrCat(flags.replay, ": ", std::string{found.status().message()}));
  if (const std::string note = sim::note_on_version(*found); !note.empty())
    std::cout << note << "\n";
  if (!flags.bug.empty()) return run_scenario(flags, found->what, options);
  if (!found->bug.empty() && !plant_bug(found->bug))
    return refuse_sim(absl::StrCat(flags.replay, ": it needs the bug '", found->bug, "'"));
  sim_flags with_bug = flags;
  with_bug.bug = found->bug;
  return run_scenario(with_bug, found->what, options);
}

// Returns why a flag that was given would have no effect; empty if all have one.
std::string complaint_about_flags(const CLI::App& command) {
  const auto refuse = [&command](std::initializer_list<const char*> flags, const char* when) {
    for (const char* flag : flags)
      if (command.count(flag) != 0) return absl::StrCat(flag, " has no effect ", when);
    return std::string{};
  };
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

int run_many(const sim_flags& flags, const sim::run_options& options, seed_range range) {
  campaign all{flags, options, range, [](std::uint64_t seed) { present_seed = seed; }};
  int code = all.carry_out();
  if (!all.failure() || !flags.shrink || all.was_interrupted()) return code;
  const sim::shrunk small = make_small(*all.failure(), options, flags);
  if (all.failure()->record == nullptr) return code;
  return write_reports(*all.failure(), small, options, flags) ? code : exit_internal_error;
}

int run_service(const sim_flags& flags, std::optional<seed_range> seeds) {
  if (flags.list_bugs) {
    std::cout << show_bugs();
    return exit_valid;
  }
  if (!flags.bug.empty() && !plant_bug(flags.bug)) {
    return refuse_sim(
        absl::StrCat(
            "--bug: '", flags.bug, "' cannot be planted; --list-bugs lists those that can"));
  }
  sim::run_options options;
  std::chrono::milliseconds time{0};  // a plan may have its own
  if (flags.plan.empty() || !flags.time.empty()) {
    if (const absl::Status s = read_duration("--time", flags.time, time); !s.ok())
      return refuse_sim(s);
  }
  options.time = static_cast<sim::sim_duration>(time.count()) * sim::millisecond;
  if (flags.nodes > 9)
    return refuse_sim("--nodes wants a number from 1 to 9, or 0 for a random one");
  if (flags.clients > 9)
    return refuse_sim("--clients wants a number from 1 to 9, or 0 for a random one");
  const auto kinds = sim::parse_fault_kinds(flags.faults);
  if (!kinds.ok()) return refuse_sim(kinds.status());
  if (std::ranges::any_of(*kinds, sim::needs_processes)) {
    return refuse_sim(
        "--faults: faults of processes are for experiments with programs of your own");
  }
  if (!flags.plan.empty()) {
    const auto plan = sim::fitted_plan::fit(
        sim::read_plan(flags.plan), {flags.nodes, flags.clients, options.time});
    if (!plan.ok()) return refuse_sim(plan.status());
    options.plan = *plan;
  }
  if (flags.replay.empty()
      && (options.plan ? options.plan->world().time : options.time) <= 3 * sim::second) {
    std::cerr << "atomix sim: a run of 3 s or less is valid even if no call succeeds during its "
                 "faults, because an election may take that long.\n";
  }
  const auto focus = sim::parse_focus(flags.focus);
  if (!focus.ok()) return refuse_sim(focus.status());
  options.seed = flags.seed;
  options.focus = *focus;
  options.faults = *kinds;
  options.nodes = flags.nodes;
  options.clients = flags.clients;
  options.disks_lie = flags.disks_lie;
  if (!flags.report.empty()) {
    if (const absl::Status ready = prepare_reports(flags); !ready.ok())
      return refuse_sim(absl::StrCat("--report: ", std::string{ready.message()}));
  }
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL})
    std::signal(signal, report_crash);
  const testing::progress_watch progress{"preparing the first run"};
  if (!flags.replay.empty()) return replay(flags, options);
  if (seeds) return run_many(flags, options, *seeds);
  return run_scenario(flags, sim::scenario_of(options), options);
}

int sim_command(const sim_flags& flags, const CLI::App& command) {
  if (const std::string wrong = complaint_about_flags(command); !wrong.empty())
    return refuse_sim(wrong);
  std::optional<seed_range> seeds;
  if (!flags.seeds.empty()) {
    const auto range = parse_range(flags.seeds);
    if (!range.ok()) return refuse_sim(range.status());
    seeds = *range;
  }
  std::vector<int> signals{SIGINT, SIGTERM};
  if (!was_ignored_at_start(SIGHUP)) signals.push_back(SIGHUP);
  sim::interrupt_at(signals, exit_unknown);
  return command.count("--system") == 0 ? run_service(flags, seeds)
                                        : run_system(flags, command, seeds);
}

}  // namespace

void add_sim_command(CLI::App& app, int& exit_code) {
  auto flags = std::make_shared<sim_flags>();
  CLI::App* const command = app.add_subcommand(
      "sim",
      "Run simulated clusters with faults from a seed and check what their clients see.\n"
      "Exit codes: 0 valid, 1 a violation, 2 unknown (not all was checked), "
      "254 wrong arguments, 255 internal error.");
  command->add_option("--seed", flags->seed, "Seed of the run")->capture_default_str();
  command->add_option("--seeds", flags->seeds, "A range of seeds, A..B, instead of one");
  command->add_option("--replay", flags->replay, "Replay a scenario file of --shrink");
  command->add_option("--time", flags->time, "Simulated time with faults")->capture_default_str();
  command->add_option("--nodes", flags->nodes, "Replicas; 0: random, 1 to 7")
      ->capture_default_str();
  command->add_option("--clients", flags->clients, "Clients; 0: random, 1 to 6")
      ->capture_default_str();
  command->add_option("--faults", flags->faults, faults_help)->capture_default_str();
  command
      ->add_option(
          "--focus",
          flags->focus,
          "random, none, forming, members, transfers, snapshots, sessions, one-type, rules or "
          "repair")
      ->capture_default_str();
  command->add_option("--plan", flags->plan, "Play the faults of this TOML file")
      ->excludes("--faults", "--focus", "--replay");
  command->add_option("--jobs", flags->jobs, "Threads of a campaign")->capture_default_str();
  command->add_flag("--stop-at-first", flags->stop_at_first, "End a campaign at its first failure");
  command->add_option(
      "--progress",
      flags->progress_file,
      "Store the progress of a campaign in this file, and continue from it");
  command->add_flag(
      "--shrink", flags->shrink, "Shrink a failing run and write it to a scenario file");
  command->add_option("--shrink-tries", flags->shrink_tries, "Runs that --shrink may try")
      ->capture_default_str();
  command->add_option(
      "--report",
      flags->report,
      "Write what happened as pages, histories and traces below this directory");
  command
      ->add_option(
          "--reports-max", flags->reports_max, "Failing seeds of a campaign that get a report")
      ->capture_default_str();
  command->add_option("--out", flags->out, "Directory for the files of --shrink")
      ->capture_default_str();
  command->add_flag("--twice", flags->twice, "Run each seed twice and compare the traces");
  command->add_flag("--trace", flags->trace, "Print the plan of faults and the trace");
  command->add_option("--until", flags->until, "End after this many events and actor steps");
  command->add_option("--bug", flags->bug, "Run with this bug of --list-bugs, by name or id");
  command->add_flag("--probes", flags->probes, "Print how often each rare situation was reached");
  command->add_flag(
      "--checks",
      flags->checks,
      "Print how often each conditional check applied, and made an exemption");
  command->add_flag("--list-bugs", flags->list_bugs, "List the catalogue of bugs");
  command->add_flag("--lying-disks", flags->disks_lie, "Run with disks that lose synced data");
  add_system_options(*command, *flags);
  command->callback([flags, command, &exit_code] {
    if (!flags->plan.empty() && command->count("--time") == 0) flags->time.clear();
    exit_code = sim_command(*flags, *command);
  });
}

}  // namespace atomix::tools

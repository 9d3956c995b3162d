// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/cluster/cluster_command.hpp"

#include "command_line/stopwatch.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/divergence.hpp"
#include "sim/run/interruption.hpp"
#include "sim/service/run/bug_zoo.hpp"
#include "sim/service/run/catalog_files.hpp"
#include "sim/service/scenario/focus.hpp"
#include "sim/testing/accidents/progress_watch.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/world/plans/fault_list.hpp"
#include "sim/world/record/escape.hpp"

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <chrono>
#include <csignal>
#include <iostream>
#include <optional>
#include <string>
#include <string_view>

#include "tools/sim/cluster/campaign.hpp"
#include "tools/sim/cluster/reports.hpp"
#include "tools/sim/cluster/run_text.hpp"
#include "tools/sim/cluster/shrunk_failure.hpp"
#include "tools/sim/cluster/totals_text.hpp"
#include "tools/sim/search_command.hpp"

namespace atomix::tools {
namespace {

// One in this many runs of a campaign is also judged by the checker's models.
constexpr std::uint64_t runs_per_second_opinion = 4;

// The seed that is running, for the message after a crash.
std::uint64_t present_seed = 0;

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
  const testing::totals one = testing::totals_of(report, {});
  sim::evidence seen =
      flags.replay.empty() ? evidence_of(one, options, flags.faults) : testing::evidence_of(one);
  if (!report.judged) {
    seen.counts.inconclusive = 0;
    seen.gaps.push_back({testing::cut_short_by_until, "Leave out --until."});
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
    std::cout << show_absent_faults(flags.faults, testing::totals_of(report, {}));
  if (flags.probes) std::cout << table_of_probes(testing::totals_of(report, {}));
  if (flags.checks) std::cout << table_of_checks(testing::totals_of(report, {}));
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
  if (!found.ok()) {
    const std::string wrong{found.status().message()};
    const bool has_nodes = wrong.starts_with("not a scenario: nodes is");
    return refuse_sim(
        absl::StrCat(
            flags.replay, ": ", wrong, has_nodes ? ". Give its system file with --system" : ""));
  }
  if (const std::string note = sim::note_on_version(*found); !note.empty())
    std::cout << note << "\n";
  if (!flags.bug.empty()) return run_scenario(flags, found->what, options);
  if (!found->bug.empty() && !plant_bug(found->bug))
    return refuse_sim(absl::StrCat(flags.replay, ": it needs the bug '", found->bug, "'"));
  sim_flags with_bug = flags;
  with_bug.bug = found->bug;
  return run_scenario(with_bug, found->what, options);
}

absl::StatusOr<sim::run_options> options_of(const sim_flags& flags) {
  sim::run_options options;
  std::chrono::milliseconds time{0};  // a plan may have its own
  if (flags.plan.empty() || !flags.time.empty()) {
    if (absl::Status s = read_duration("--time", flags.time, time); !s.ok()) return s;
  }
  options.time = static_cast<sim::sim_duration>(time.count()) * sim::millisecond;
  if (flags.nodes > 9)
    return absl::InvalidArgumentError("--nodes wants a number from 1 to 9, or 0 for a random one");
  if (flags.clients > 9) {
    return absl::InvalidArgumentError(
        "--clients wants a number from 1 to 9, or 0 for a random one");
  }
  const auto kinds = sim::parse_fault_kinds(flags.faults);
  if (!kinds.ok()) return kinds.status();
  if (std::ranges::any_of(*kinds, sim::needs_processes)) {
    return absl::InvalidArgumentError(
        "--faults: faults of processes are for experiments with programs of your own");
  }
  if (!flags.plan.empty()) {
    const auto plan = sim::fitted_plan::fit(
        sim::read_plan(flags.plan), {flags.nodes, flags.clients, options.time});
    if (!plan.ok()) return plan.status();
    options.plan = *plan;
  }
  if (flags.replay.empty()
      && (options.plan ? options.plan->world().time : options.time) <= 3 * sim::second) {
    std::cerr << "atomix sim: a run of 3 s or less is valid even if no call succeeds during its "
                 "faults, because an election may take that long.\n";
  }
  const auto focus = sim::parse_focus(flags.focus);
  if (!focus.ok()) return focus.status();
  options.seed = flags.seed;
  // The seed alone decides whether the models judge too, so that a campaign is repeatable.
  const std::uint64_t models_every = flags.seeds.empty() ? 1 : runs_per_second_opinion;
  options.about = sim::describe_catalog({.focus = *focus, .models_every = models_every});
  options.faults = *kinds;
  options.nodes = flags.nodes;
  options.clients = flags.clients;
  options.disks_lie = flags.disks_lie;
  return options;
}

int group_failures(
    const sim_flags& flags,
    const CLI::App& command,
    const sim::run_options& options,
    std::optional<seed_range> seeds) {
  if (flags.probes || flags.checks) {
    return refuse_sim(
        "--probes and --checks of the cluster need --seeds, without --budget, --json and --junit");
  }
  testing::hints().command = [](const std::string& /*variable*/, const std::string& file) {
    return "atomix sim --replay " + sim::shell_word(file);
  };
  searched_system ours{{options.about}, {}, "atomix"};
  ours.system.disks_lie = flags.disks_lie;
  ours.system.bug = flags.bug;
  if (!options.plan) ours.how.time = std::chrono::milliseconds{options.time / sim::millisecond};
  ours.how.nodes = flags.nodes;
  ours.how.clients = flags.clients;
  ours.how.faults = flags.faults;
  return search_system(flags, command, std::move(ours), seeds);
}

int run_many(const sim_flags& flags, const sim::run_options& options, seed_range range) {
  campaign all{flags, options, range, [](std::uint64_t seed) { present_seed = seed; }};
  int code = all.carry_out();
  if (!all.failure() || !flags.shrink || all.was_interrupted()) return code;
  const sim::shrunk small = make_small(*all.failure(), options, flags);
  if (all.failure()->record == nullptr) return code;
  return write_reports(*all.failure(), small, options, flags) ? code : exit_internal_error;
}

int run_cluster(const sim_flags& flags, const CLI::App& command, std::optional<seed_range> seeds) {
  if (flags.list_bugs) {
    std::cout << show_bugs();
    return exit_valid;
  }
  if (!flags.bug.empty() && !plant_bug(flags.bug)) {
    return refuse_sim(
        absl::StrCat(
            "--bug: '", flags.bug, "' cannot be planted; --list-bugs lists those that can"));
  }
  const absl::StatusOr<sim::run_options> read = options_of(flags);
  if (!read.ok()) return refuse_sim(read.status());
  const sim::run_options& options = *read;
  if (asks_for_groups(flags)) return group_failures(flags, command, options, seeds);
  if (command.count("--shrink-time") != 0 && !flags.shrink)
    return refuse_sim("--shrink-time has no effect without --shrink");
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

void add_cluster_options(CLI::App& command, sim_flags& flags) {
  command.add_option("--nodes", flags.nodes, "Replicas; 0: random, 1 to 7")->capture_default_str();
  command.add_option("--clients", flags.clients, "Clients; 0: random, 1 to 6")
      ->capture_default_str();
  command
      .add_option(
          "--focus",
          flags.focus,
          "random, none, forming, members, transfers, snapshots, sessions, one-type, rules or "
          "repair")
      ->capture_default_str()
      ->excludes("--plan");
  command.add_option("--bug", flags.bug, "Run with this bug of --list-bugs, by name or id");
  command.add_flag("--list-bugs", flags.list_bugs, "List the catalogue of bugs");
  for (const char* flag : {"--nodes", "--clients", "--focus", "--bug", "--list-bugs"}) {
    command.get_option(flag)
        ->group("Options of Atomix's cluster")
        ->excludes("--system", "--compose");
  }
}

}  // namespace

built_in_system our_cluster() {
  return {add_cluster_options, run_cluster};
}

}  // namespace atomix::tools

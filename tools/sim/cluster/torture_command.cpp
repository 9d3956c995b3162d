// SPDX-License-Identifier: Apache-2.0
// `atomix torture`: real processes under faults, with a check of what their clients were told.
#include "actors/config/quantities.hpp"
#include "command_line/output.hpp"
#include "command_line/stop_signals.hpp"
#include "command_line/strict_arguments.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/real/torture_run.hpp"
#include "sim/service/etcd/list_program.hpp"
#include "sim/service/etcd/list_store.hpp"
#include "sim/service/run/bug_zoo.hpp"
#include "sim/world/record/escape.hpp"

#include "net/tls/tls_credentials.hpp"
#include "net/tls/tls_identity.hpp"

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <filesystem>
#include <iostream>
#include <memory>
#include <mutex>
#include <string>

#include "tools/cli/arguments.hpp"
#include "tools/cli/server_launcher.hpp"
#include "tools/sim/cluster/run_text.hpp"
#include "tools/sim/commands.hpp"

namespace atomix::tools {
namespace {

using sim::real::torture_options;
using sim::real::torture_report;

struct torture_flags {
  torture_options options;
  std::string time = "20s";
  std::string faults = "all";
  std::string plan;
  std::string bug;
  std::string server;
  bool trace = false;
};

int refuse_torture(const std::string& sentence) {
  std::cerr << "atomix torture: " << sentence << "\n";
  return exit_bad_arguments;
}

std::string show_checks(const torture_report& report) {
  sim::checked_calls checked = report.checked;
  checked.others.clear();
  if (report.log_entries == 0) return checked.to_string();
  return absl::StrCat(checked.to_string(), "; log of ", report.log_entries, " entries checked");
}

std::string show(const torture_flags& flags, const torture_report& report) {
  const torture_options& o = flags.options;
  const auto seconds = [](sim::sim_duration d) {
    return static_cast<double>(d) / static_cast<double>(sim::second);
  };
  std::string text = absl::StrFormat(
      "seed %d: %s, %d servers, %d clients, %s%s\n",
      o.seed,
      verdict_name(report.answer()),
      o.members,
      o.clients,
      format_duration(o.time),
      flags.bug.empty() ? "" : absl::StrCat(", with the bug ", flags.bug));
  absl::StrAppendFormat(
      &text,
      "  calls        %d: %d acknowledged, %d refused, %d unknown; %d sessions\n",
      report.counts.calls(),
      report.counts.acknowledged,
      report.counts.failed,
      report.counts.unknown,
      report.counts.sessions);
  absl::StrAppend(&text, "  faults       ", show_faults(report.fired), "\n");
  absl::StrAppendFormat(
      &text,
      "  network      %d connections, %d KiB, %d reset, %d bits flipped\n",
      report.network.connections,
      report.network.bytes / 1024,
      report.network.resets,
      report.network.flips);
  absl::StrAppendFormat(
      &text,
      "  silence      %.2f s without a success, from %.2f s on; this process stalled for %d ms\n",
      seconds(report.longest_silence),
      seconds(report.silent_from),
      report.longest_stall.count());
  absl::StrAppend(&text, "  checked      ", show_checks(report), "\n");
  text += show_transactions(report.counts.transactions, report.counts.port_transactions);
  text += show_warnings(report.idle_steps);
  text += show_violations(report.violations);
  for (const std::string& doubt : report.doubts)
    absl::StrAppend(&text, "  doubt        ", doubt, "\n");
  text += show_gap(sim::decide(report.evidence()));
  if (!report.kept_in.empty())
    absl::StrAppend(&text, "  kept         logs and data in ", report.kept_in, "\n");
  if (!report.page.empty()) absl::StrAppend(&text, "  report       ", report.page, "\n");
  return text;
}

std::string beside_this(const char* program) {
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe");
  return (self.parent_path() / program).string();
}

// Opens the server's port for etcd's clients, and tells the clients of it.
std::vector<std::string> flags_of_port(const launch::local_process& server) {
  auto& known = simulated_etcd::ports_of_servers().addresses;
  if (!known.contains(server.name)) known.emplace(server.name, server.spare);
  return {"--etcd-listen", server.spare};
}

// Servers and clients share one certificate. Another program may have no port for etcd's clients.
std::shared_ptr<server_launcher> launcher_of(
    const std::vector<std::string>& command, const tls_options& tls, bool is_ours) {
  simulated_etcd::ports_of_servers().tls = tls;
  std::vector<std::string> flags{"--segment-size", "1MiB"};
  if (tls.loaded != nullptr) {
    flags.insert(flags.end(), {"--tls-cert", tls.certificate, "--tls-key", tls.key});
    flags.insert(
        flags.end(), {"--tls-ca", tls.ca, "--tls-shared-name", tls.loaded->identity()->name});
    if (!tls.crl.empty()) flags.insert(flags.end(), {"--tls-crl", tls.crl});
  }
  return std::make_shared<server_launcher>(
      command, std::move(flags), is_ours ? flags_of_port : nullptr);
}

absl::Status load_tls(tls_options& tls) {
  auto loaded = net::with_files_loaded(tls);
  if (!loaded.ok()) return loaded.status();
  tls = *std::move(loaded);
  if (tls.loaded == nullptr) return absl::OkStatus();
  for (const std::string& path : {tls.certificate, tls.key, tls.ca}) {
    if (!std::filesystem::is_regular_file(path)) {
      return absl::InvalidArgumentError(
          absl::StrCat("'", path, "' must be an ordinary file: each server reads it again"));
    }
  }
  if (absl::Status valid = net::check_chain(*tls.loaded->identity(), tls); !valid.ok())
    return valid;
  const auto defects = net::defects_for_member(tls.loaded->identity()->chain, "127.0.0.1");
  if (defects.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(
          "--tls-cert must also suit servers at 127.0.0.1: ", absl::StrJoin(defects, "; ")));
}

absl::Status choose_plan(torture_flags& flags, const CLI::App& given) {
  if (flags.plan.empty()) return absl::OkStatus();
  torture_options& o = flags.options;
  sim::plan_world world{.is_real = true};
  if (given.count("--servers") != 0) world.servers = o.members;
  if (given.count("--clients") != 0) world.clients = o.clients;
  if (given.count("--time") != 0) world.time = o.duration();
  const auto plan = sim::fitted_plan::fit(sim::read_plan(flags.plan), world);
  if (plan.ok()) o.follow(*plan);
  return plan.status();
}

std::string command_to_repeat(const torture_flags& flags) {
  const torture_options& o = flags.options;
  std::string text = absl::StrFormat(
      "atomix torture --seed %d --time %dms --servers %d --clients %d",
      o.seed,
      o.time.count(),
      o.members,
      o.clients);
  if (flags.faults != "all") text += " --faults " + sim::shell_word(flags.faults);
  if (!flags.plan.empty()) text += " --plan " + sim::shell_word(flags.plan);
  if (o.tls.is_on()) {
    text += " --tls-cert " + sim::shell_word(o.tls.certificate) + " --tls-key "
            + sim::shell_word(o.tls.key) + " --tls-ca " + sim::shell_word(o.tls.ca);
  }
  return flags.bug.empty() ? text : text + " --bug " + flags.bug;
}

absl::Status choose_server(torture_flags& flags) {
  if (flags.bug.empty()) {
    flags.options.launcher = launcher_of(
        {flags.server.empty() ? beside_this("atomix") : flags.server, "server"},
        flags.options.tls,
        flags.server.empty());
    return absl::OkStatus();
  }
  const sim::zoo_entry* const found = sim::find_bug(flags.bug);
  if (found == nullptr) {
    return absl::InvalidArgumentError(
        absl::Substitute(
            "--bug: '$0' cannot be planted; atomix sim --list-bugs lists those that can",
            flags.bug));
  }
  flags.options.launcher = launcher_of(
      {beside_this("atomix-sim"), "server", "--bug", flags.bug}, flags.options.tls, true);
  return absl::OkStatus();
}

int torture_command(torture_flags& flags, const CLI::App& given) {
  const auto time = parse_seconds(flags.time);
  if (!time.ok() || time->count() < 1)
    return refuse_torture("--time wants a duration such as 20s or 1.5m");
  flags.options.time = *time;
  if (absl::Status chosen = flags.options.choose_faults(flags.faults); !chosen.ok())
    return refuse_torture("--faults: " + std::string{chosen.message()});
  if (absl::Status chosen = choose_plan(flags, given); !chosen.ok())
    return refuse_torture(std::string{chosen.message()});
  if (absl::Status loaded = load_tls(flags.options.tls); !loaded.ok())
    return refuse_torture(std::string{loaded.message()});
  flags.options.sure_program = simulated_etcd::list_program_name;
  flags.options.command = command_to_repeat(flags);
  if (absl::Status chosen = choose_server(flags); !chosen.ok())
    return refuse_torture(std::string{chosen.message()});
  const stop_signals signals;
  flags.options.interrupted = [&signals] {
    return signals.take().has_value() || is_reader_gone();
  };
  std::mutex printing;
  if (flags.trace) {
    flags.options.trace = [&printing](const std::string& line) {
      const std::lock_guard lock{printing};
      std::cout << line << "\n";
    };
  }
  const torture_report report = torture(flags.options);
  std::cout << show(flags, report) << std::flush;
  return verdict_code(report.answer());
}

}  // namespace

void add_torture_command(CLI::App& app, int& exit_code) {
  auto flags = std::make_shared<torture_flags>();
  torture_options& o = flags->options;
  CLI::App* const command = app.add_subcommand(
      "torture",
      "Run a cluster of real servers on this machine under faults (kill -9, pauses, cut, slow and\n"
      "broken connections) and check what their clients see. With TLS, all share one certificate.\n"
      "Exit codes: 0 valid, 1 a violation, 2 unknown, 254 wrong arguments, 255 internal error.");
  command->add_option("--seed", o.seed, "Seed of the faults and calls")->capture_default_str();
  command->add_option("--time", flags->time, "Duration of the faults and calls")
      ->capture_default_str();
  command->add_option("--servers", o.members, "1 to 7")
      ->check(in_range(1, 7))
      ->capture_default_str();
  command->add_option("--clients", o.clients, "1 to 16")
      ->check(in_range(1, 16))
      ->capture_default_str();
  command->add_option("--faults", flags->faults, faults_help)->capture_default_str();
  command->add_option(
      "--dir",
      o.directory,
      "Use a new subdirectory of this one, and keep the logs; default: a temporary one here");
  command->add_option("--plan", flags->plan, "Play the faults of this TOML file")
      ->excludes("--faults");
  command->add_option("--report", o.report, "Write the report of the run below this directory");
  command->add_option("--server", flags->server, "Another program to run the servers");
  command->add_option(
      "--bug", flags->bug, "Run the servers with this bug of atomix sim --list-bugs");
  command->add_flag("--trace", flags->trace, "Print faults, sessions and the results of calls");
  server::add_tls(*command, o.tls);
  command->callback(
      [flags, command, &exit_code] { exit_code = torture_command(*flags, *command); });
}

}  // namespace atomix::tools

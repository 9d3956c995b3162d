// SPDX-License-Identifier: Apache-2.0
// `atomix check`: does this history fit its model?
#include "actors/config/quantities.hpp"
#include "command_line/memory_guard.hpp"
#include "command_line/output.hpp"
#include "command_line/strict_arguments.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/models/model.hpp"
#include "sim/checker/workload.hpp"

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <set>

#include "tools/sim/check/check_file.hpp"
#include "tools/sim/check/check_input.hpp"
#include "tools/sim/check/check_interruption.hpp"
#include "tools/sim/check/check_outcome.hpp"
#include "tools/sim/commands.hpp"

namespace atomix::tools {
namespace {

using checker::workload;

absl::Status check_model_flags(
    const check_flags& flags, const std::optional<checker::value>& initial) {
  if (flags.model.empty()) return checker::parse_isolation(flags.isolation).status();
  if (!workload::knows(flags.model) && flags.isolation.empty()) return absl::OkStatus();
  const absl::Status made = workload::make(flags.model, flags.isolation, initial).status();
  return made.ok() ? check_options_apply(flags, {flags.model}) : made;
}

// Returns where the page of a history goes. Histories of one name get numbers.
std::string page_of(
    const check_flags& flags, const std::string& file, std::set<std::string>& taken) {
  if (flags.report.empty() || flags.report.ends_with(".html")) return flags.report;
  const std::string stem = file == "-" ? "history" : std::filesystem::path{file}.stem().string();
  std::string name = stem;
  for (int number = 2; !taken.insert(name).second; ++number)
    name = absl::StrCat(stem, "-", number);
  return std::filesystem::path{flags.report} / (name + ".html");
}

int check_files(check_flags& flags) {
  const auto limit = parse_seconds(flags.time_limit);
  if (!limit.ok()) return refuse_check(absl::StrCat("--time-limit: ", limit.status().message()));
  flags.seconds = std::chrono::duration<double>(*limit).count();
  const auto bytes =
      flags.memory_limit.empty() ? available_memory() / 4 * 3 : parse_size(flags.memory_limit);
  if (!bytes.ok()) return refuse_check(absl::StrCat("--memory-limit: ", bytes.status().message()));
  std::optional<checker::value> initial;
  if (!flags.init.empty()) {
    auto parsed = checker::parse_value(flags.init);
    if (!parsed.ok()) return refuse_check(absl::StrCat("--init: ", parsed.status().message()));
    initial = *std::move(parsed);
  }
  if (const absl::Status fit = check_model_flags(flags, initial); !fit.ok())
    return refuse_check(fit);
  const std::string no_memory = absl::Substitute(
      "The check needs more memory than it can get; the limit is $0 bytes. Raise --memory-limit, "
      "or check a shorter history.",
      *bytes);
  if (flags.report.ends_with(".html") && flags.files.size() > 1)
    return refuse_check("--report: several histories need a directory, not one page");
  check_interruption interruption{flags};
  int code = exit_valid;
  std::set<std::string> pages;
  for (const std::string& file : flags.files) {
    const std::optional<int> ended =
        run_within_memory(*bytes, [&, page = page_of(flags, file, pages)] {
          return check_output(check_file(flags, initial, file, page), exit_internal_error);
        });
    code = worse(
        code,
        ended ? *ended : tell(flags, unknown_outcome(check_input::name_of(file), {}, no_memory)));
    interruption.on_end_of_file(code);
  }
  return code;
}

void add_options_of_models(CLI::App* command, check_flags* flags) {
  command->add_option(
      "--model",
      flags->model,
      absl::Substitute(
          "What the object does; not needed for the history of a report of atomix sim. For "
          "anomalies: $0. For linearizability: $1",
          absl::StrJoin(workload::names(), ", "),
          absl::StrJoin(checker::model_names(), ", ")));
  command
      ->add_option(
          "--isolation",
          flags->isolation,
          "For transactions: read-uncommitted, read-committed, snapshot-isolation, serializable, "
          "or one "
          "of the last two after strong-session- or strong-. Default: strict-serializable")
      ->type_name("LEVEL");
  command->add_option("--init", flags->init, "What it holds at first, as EDN: 0, \"x\", [1 2]");
  command
      ->add_option(
          "--nil",
          flags->nil,
          "A read that returned nil: observed (it saw nil), or unobserved (it says nothing). "
          "Default: in Jepsen's EDN and JSON, unknown if the two give different verdicts; "
          "observed in histories of atomix, in console logs, "
          "in JSON with a line for each operation, and in Elle's transactions")
      ->type_name("MEANING")
      ->check(one_of({"observed", "unobserved"}));
  command
      ->add_option(
          "--failed-cas",
          flags->failed_cas,
          "A compare-and-set that failed without an error: "
          "observed (it saw another value), or unobserved. "
          "Default: unobserved in Jepsen's EDN and JSON, as in Knossos; otherwise observed")
      ->type_name("MEANING")
      ->check(one_of({"observed", "unobserved"}));
  command->add_flag("--independent", flags->independent, "Values are pairs [key value]");
  command
      ->add_option(
          "--ignore",
          flags->ignored,
          "What may stay unchecked without making the verdict unknown, with commas: stray-lines "
          "(of a console log, that look like events), times (and indexes, that contradict the "
          "order of the lines), no-model (operations that name none), false-cas (of sequential)")
      ->type_name("CASES")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(one_of({ignore_stray_lines, ignore_times, ignore_no_model, ignore_false_cas}));
}

}  // namespace

void add_check_command(CLI::App& app, int& exit_code) {
  auto flags = std::make_shared<check_flags>();
  CLI::App* const command = app.add_subcommand(
      "check",
      "Check histories for linearizability, or for anomalies of transactions: Jepsen's EDN "
      "(vectors, or a map a "
      "line), the same as JSON, JSON with a line for each operation, and the text of Jepsen's "
      "console log.\n"
      "Exit codes: 0 valid, 1 invalid, 2 unknown (not all was checked; the output says why), "
      "254 wrong arguments or a file that cannot be read; of several files the worst.");
  command->add_option("FILE", flags->files, "Histories; - is standard input")->required();
  add_options_of_models(command, flags.get());
  command
      ->add_option(
          "--time-limit",
          flags->time_limit,
          "Limit for each file; beyond it the verdict is unknown. If it is given, "
          "the search for an order of the writes of transactions also goes on until then")
      ->type_name("DURATION")
      ->capture_default_str();
  command->add_option("-o,--output", flags->output, "text, or json: one object a file")
      ->type_name("FORMAT")
      ->check(one_of({"text", "json"}))
      ->capture_default_str();
  command->add_flag("--order", flags->order, "Print the order found");
  command
      ->add_option(
          "--memory-limit",
          flags->memory_limit,
          "Limit for each file; beyond it the verdict is unknown. Default: three quarters of the "
          "free memory")
      ->type_name("SIZE");
  command
      ->add_option(
          "--report",
          flags->report,
          "Draw each history into a page in this directory, or one into FILE.html")
      ->type_name("PATH");
  command->callback([flags, command, &exit_code] {
    flags->has_time_limit = command->count("--time-limit") != 0;
    exit_code = check_files(*flags);
  });
}

}  // namespace atomix::tools

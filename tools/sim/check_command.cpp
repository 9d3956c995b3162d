// SPDX-License-Identifier: Apache-2.0
// `atomix check`: does this history fit its model?
#include "actors/config/quantities.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/world/record/escape.hpp"

#include <CLI/CLI.hpp>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <memory>
#include <numeric>
#include <set>

#include "tools/cli/output.hpp"
#include "tools/cli/simulator_commands.hpp"
#include "tools/cli/strict_arguments.hpp"
#include "tools/os/memory_guard.hpp"
#include "tools/os/stopwatch.hpp"
#include "tools/sim/check_input.hpp"
#include "tools/sim/check_verdicts.hpp"

namespace atomix::tools {
namespace {

using checker::workload;

int worse(int one, int other) {
  constexpr std::array order{
      exit_valid, exit_unknown, exit_violation, exit_bad_arguments, exit_internal_error};
  return std::ranges::find(order, one) >= std::ranges::find(order, other) ? one : other;
}

/// The check of one file.
class file_check {
 public:
  file_check(check_flags flags, std::optional<checker::value> initial, std::string path)
      : flags_(std::move(flags)),
        initial_(std::move(initial)),
        path_(std::move(path)),
        input_(path_) {}

  /// `page_path` is empty without --report.
  int run(const std::string& page_path) {
    const auto named = make_workload(flags_.model, flags_.isolation, initial_);
    checker::read_options reading = reading_options();
    reading.has_transactions = named.ok() && named->has_transactions();
    if (named.ok() && page_path.empty()) {
      const auto report = named->check(input_.text(), input_.name(), reading);
      if (const absl::Status read = input_.finish(); !read.ok()) return refuse_check(read);
      if (!report.ok()) return refuse_check(report.status());
      return tell_of_anomalies(flags_, input_.name(), *named, *report, watch_.seconds());
    }
    auto h = checker::read_history(input_.text(), input_.name(), reading);
    if (const absl::Status read = input_.finish(); !read.ok()) return refuse_check(read);
    if (!h.ok()) return refuse_check(h.status());
    // An empty history may have been lost, so it must not be reported as valid.
    if (h->operations.empty()) {
      return tell_of_doubt(
          flags_,
          h->source,
          0,
          "No operation was called, so there is nothing to judge. Is it the right file?");
    }
    has_success_ =
        std::ranges::count(h->operations, checker::certainty::ok, &checker::operation::known) != 0;
    if (!page_path.empty()) page_ = std::make_unique<check_page>(*h, command_again());
    const int code = flags_.model.empty() ? check_self_described(*h) : check_whole(*std::move(h));
    return page_ == nullptr || code == exit_bad_arguments ? code
                                                          : worse(code, write_page(page_path));
  }

 private:
  [[nodiscard]] absl::StatusOr<workload> make_workload(
      std::string_view model, std::string_view level, std::optional<checker::value> initial) const {
    auto made = workload::make(model, level, std::move(initial));
    if (made.ok() && flags_.has_time_limit)
      made->extend_search([this] { return watch_.seconds() < flags_.seconds; });
    return made;
  }

  [[nodiscard]] checker::read_options reading_options() {
    checker::read_options reading;
    reading.warn = [this](const std::string& sentence) {
      std::cerr << "atomix check: warning: " << sentence << "\n";
      flags_.warnings.push_back(sentence);
    };
    reading.independent = flags_.independent;
    if (flags_.nil == "observed") reading.nil = checker::nil_result::observed;
    if (flags_.nil == "unobserved") reading.nil = checker::nil_result::unobserved;
    if (!flags_.failed_cas.empty()) reading.failed_cas_observes = flags_.failed_cas == "observed";
    return reading;
  }

  [[nodiscard]] std::string command_again() const {
    std::string text =
        "atomix check " + sim::shell_word(path_) + (flags_.independent ? " --independent" : "");
    const std::pair<const char*, const std::string&> given[] = {
        {"--model", flags_.model},
        {"--isolation", flags_.isolation},
        {"--init", flags_.init},
        {"--nil", flags_.nil},
        {"--failed-cas", flags_.failed_cas}};
    for (const auto& [flag, value] : given)
      if (!value.empty()) absl::StrAppend(&text, " ", flag, " ", sim::shell_word(value));
    if (flags_.has_time_limit)
      absl::StrAppend(&text, " --time-limit ", sim::shell_word(flags_.time_limit));
    return text;
  }

  int check_whole(checker::history h) {
    std::vector<std::size_t> numbers(page_ == nullptr ? 0 : h.operations.size());
    std::iota(numbers.begin(), numbers.end(), 0);
    return check_part({flags_.model, std::move(h), std::move(numbers)});
  }

  int check_part(checker::modelled_part part) {
    if (initial_) part.initial = initial_;
    if (!workload::knows(part.model))
      return check_for_linearizability(flags_, std::move(part), has_success_, page_.get());
    const bool has_level = checker::contains(part.model, "list-append")
                           || checker::contains(part.model, "rw-register");
    const auto model = make_workload(part.model, has_level ? flags_.isolation : "", part.initial);
    if (!model.ok()) return refuse_check(model.status());
    const stopwatch watch;
    const auto report = model->check(part.operations);
    if (!report.ok()) return refuse_check(report.status());
    if (page_ != nullptr) page_->add(*report, part.numbers, model->property());
    return tell_of_anomalies(flags_, part.operations.source, *model, *report, watch.seconds());
  }

  // Checks each operation by the model that it names. Operations that name none are ignored.
  int check_self_described(const checker::history& h) {
    auto parts = checker::split_by_model(h);
    if (parts.empty()) {
      return refuse_check(
          h.source + ": --model is needed: no operation says by which model it is to be checked, as in :model :map");
    }
    int code = exit_valid;
    std::size_t& left_out = flags_.unchecked = h.operations.size();
    for (const checker::modelled_part& part : parts)
      left_out -= part.numbers.size();
    for (checker::modelled_part& part : parts)
      code = worse(code, check_part(std::move(part)));
    if (left_out != 0) {
      if (page_ != nullptr) page_->add_unchecked(left_out);
      std::cerr << h.source << ": " << left_out << " of " << h.operations.size()
                << " operations name no model, and were not checked\n";
    }
    return code;
  }

  int write_page(const std::string& page_path) {
    std::error_code ignored;
    if (std::filesystem::equivalent(page_path, path_, ignored))
      return refuse_check("--report would overwrite " + path_ + ": name another place");
    if (const absl::Status written = std::move(*page_).write(page_path); !written.ok()) {
      std::cerr << "atomix check: no report: " << std::string{written.message()} << "\n";
      return exit_internal_error;
    }
    (flags_.wants_json() ? std::cerr : std::cout) << "  report: " << page_path << "\n";
    return exit_valid;
  }

  check_flags flags_;
  const std::optional<checker::value> initial_;
  const std::string path_;
  const stopwatch watch_;
  check_input input_;
  std::unique_ptr<check_page> page_;
  bool has_success_ = false;
};

absl::Status check_model_flags(
    const check_flags& flags, const std::optional<checker::value>& initial) {
  if (flags.model.empty()) return checker::parse_isolation(flags.isolation).status();
  if (!workload::knows(flags.model) && flags.isolation.empty()) return absl::OkStatus();
  if (absl::Status made = workload::make(flags.model, flags.isolation, initial).status();
      !made.ok())
    return made;
  if (!flags.order && flags.nil != "unobserved" && flags.failed_cas != "observed")
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--order, --nil unobserved and --failed-cas observed are only for linearizability, not for "
      + flags.model);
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
  int code = exit_valid;
  std::set<std::string> pages;
  for (const std::string& file : flags.files) {
    const std::optional<int> ended =
        run_within_memory(*bytes, [&, page = page_of(flags, file, pages)] {
          return check_output(file_check{flags, initial, file}.run(page), exit_internal_error);
        });
    code = worse(
        code, ended ? *ended : tell_of_doubt(flags, check_input::name_of(file), {}, no_memory));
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
          "Default: unobserved in Jepsen's EDN and JSON, as in Knossos; "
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
      "Exit codes: 0 valid, 1 invalid, 2 unknown (a limit was reached, or nothing succeeded), "
      "254 wrong arguments or a file that cannot be read; of several files the worst.");
  command->add_option("FILE", flags->files, "Histories; - is standard input")->required();
  add_options_of_models(command, flags.get());
  command
      ->add_option(
          "--time-limit",
          flags->time_limit,
          "Limit for each file; beyond it the verdict is unknown. For rw-register and sequential, "
          "it extends the search for an order of blind writes, beyond which the verdict is 'no "
          "anomaly found'")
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

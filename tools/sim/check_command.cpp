// SPDX-License-Identifier: Apache-2.0
// `atomix check`: is this history linearizable?
#include "actors/config/quantities.hpp"
#include "sim/checker/check.hpp"
#include "sim/checker/drawing.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/self_described.hpp"
#include "sim/checker/suggestions.hpp"

#include <CLI/CLI.hpp>
#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <nlohmann/json.hpp>

#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "tools/cli/simulator_commands.hpp"
#include "tools/cli/strict_arguments.hpp"
#include "tools/cli/verdict_codes.hpp"
#include "tools/os/stopwatch.hpp"
#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

using checker::verdict;

struct check_flags {
  std::vector<std::string> files;
  std::string model;
  std::string init;
  std::string nil;  // empty: decided by the origin of the file
  std::string failed_cas;
  bool independent = false;
  std::string time_limit = "60s";
  double seconds = 60;  // `time_limit` in seconds
  std::string output = "text";
  bool order = false;
};

int refuse_check(const std::string& sentence) {
  std::cerr << "atomix check: " << sentence << "\n";
  return exit_bad_arguments;
}

// Returns the worse of two exit codes: bad arguments, then invalid, then unknown, then valid.
int worse(int one, int other) {
  const auto rank = [](int code) {
    return code == exit_bad_arguments ? 3
           : code == exit_violation   ? 2
           : code == exit_unknown     ? 1
                                      : 0;
  };
  return rank(one) >= rank(other) ? one : other;
}

bool read_text(const std::string& path, std::string& text) {
  std::ifstream file;
  std::error_code ignored;
  if (path != "-") {
    file.open(path, std::ios::binary);
    if (!file) return false;
    // Reserve the size first, so that long files are read without copies. Pipes have no size.
    const auto size = std::filesystem::file_size(path, ignored);
    if (!ignored) text.reserve(size + 1);
  }
  std::istream& from = path == "-" ? std::cin : file;
  std::array<char, 64U << 10U> piece{};
  while (from.read(piece.data(), piece.size()) || from.gcount() > 0)
    text.append(piece.data(), static_cast<std::size_t>(from.gcount()));
  return !from.bad();
}

std::string show_text(
    const checker::history& h, const checker::check_report& report, double seconds, bool order) {
  const auto count = [](std::size_t n, const char* noun) {
    return absl::StrCat(n, " ", noun, n == 1 ? "" : "s");
  };
  std::string text = absl::StrFormat(
      "%s: %s (%s, %s, %s, %.2f ms)\n",
      h.source,
      verdict_name(report.answer),
      count(h.operations.size(), "operation"),
      count(report.parts.size(), "object"),
      report.configurations == 0 ? "decided without a search"
                                 : count(report.configurations, "configuration"),
      seconds * 1000);
  const checker::part_report* const bad = report.first(verdict::invalid);
  if (bad != nullptr) {
    if (bad->key) absl::StrAppend(&text, "  object ", checker::brief(*bad->key), "\n");
    absl::StrAppend(&text, "  ", bad->explanation, "\n");
    if (bad->failing) absl::StrAppend(&text, checker::draw(h, *bad));
  } else if (report.answer == verdict::unknown) {
    absl::StrAppend(
        &text, "  A limit was reached before the search ended: raise it with --time-limit.\n");
  }
  if (!order || report.answer != verdict::valid) return text;
  for (const checker::part_report& part : report.parts) {
    if (part.key) absl::StrAppend(&text, "  object ", checker::brief(*part.key), ":\n");
    for (const std::size_t i : part.order)
      absl::StrAppend(&text, "    ", checker::describe(h.operations[i]), "\n");
  }
  return text;
}

nlohmann::ordered_json show_json(
    const checker::history& h, const checker::check_report& report, double seconds) {
  nlohmann::ordered_json j;
  j["file"] = h.source;
  j["verdict"] = verdict_name(report.answer);
  j["operations"] = h.operations.size();
  j["objects"] = report.parts.size();
  j["configurations"] = report.configurations;
  j["seconds"] = seconds;
  const checker::part_report* const bad = report.first(verdict::invalid);
  if (bad == nullptr) return j;
  if (bad->key) j["object"] = checker::to_text(*bad->key);
  j["explanation"] = bad->explanation;
  if (bad->failing) j["operation"] = checker::describe(h.operations[*bad->failing]);
  return j;
}

// Prints one object per line. Names in histories need not be UTF-8, but JSON must be.
void print_json(const nlohmann::ordered_json& j) {
  std::cout << j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
}

// An empty history may have been lost, so it must not be reported as valid.
int tell_of_nothing(const check_flags& flags, const checker::history& h) {
  const std::string why =
      "No operation was called, so there is nothing to judge. Is it the right file?";
  if (flags.output == "json") {
    nlohmann::ordered_json j;
    j["file"] = h.source;
    j["verdict"] = verdict_name(verdict::unknown);
    j["operations"] = 0;
    j["explanation"] = why;
    print_json(j);
  } else {
    std::cout << h.source << ": unknown (0 operations)\n  " << why << "\n";
  }
  return exit_unknown;
}

std::string sentence_about(const checker::other_reading& other) {
  if (other.answer == verdict::valid)
    return absl::StrCat("  It is valid with ", other.options, ", as Knossos judges.\n");
  return absl::StrCat(
      "  It is invalid with ",
      other.options,
      ", which are stricter than Knossos:\n    ",
      other.explanation,
      "\n");
}

// Takes the history by value, because a copy for the other reading would double the memory.
int check_by(
    const check_flags& flags,
    checker::history h,
    const std::string& name,
    std::optional<checker::value> initial = {}) {
  if (!flags.init.empty()) {
    auto parsed = checker::parse_value(flags.init);
    if (!parsed.ok())
      return refuse_check(absl::StrCat("--init: ", std::string{parsed.status().message()}));
    initial = *std::move(parsed);
  }
  const auto model = checker::make_model(name, initial);
  if (!model.ok()) return refuse_check(std::string{model.status().message()});
  const stopwatch watch;
  checker::search_limits limits;
  limits.configurations = ~std::size_t{0};
  limits.stop = [&] {
    return watch.seconds() > flags.seconds;
  };
  const auto report = checker::check(h, **model, limits);
  if (!report.ok()) return refuse_check(std::string{report.status().message()});
  const double seconds = watch.seconds();
  // A remark may cost a little more than the verdict did, but not a long search.
  limits.configurations = 100'000 + 4 * (report->configurations + h.operations.size());
  if (flags.output == "json") {
    auto j = show_json(h, *report, seconds);
    const auto other =
        checker::verdict_of_other_reading(std::move(h), report->answer, **model, limits);
    if (other) j[absl::StrCat(verdict_name(other->answer), "_with")] = other->options;
    print_json(j);
    return verdict_code(report->answer);
  }
  std::cout << show_text(h, *report, seconds, flags.order);
  const std::string value =
      initial ? std::string{} : checker::suggest_initial_value(h, *report, name, limits);
  if (!value.empty()) std::cout << "  " << value << "\n";
  const auto other =
      checker::verdict_of_other_reading(std::move(h), report->answer, **model, limits);
  if (other) std::cout << sentence_about(*other);
  return verdict_code(report->answer);
}

// Checks each operation by the model that it names. Operations that name none are ignored.
int check_self_described(const check_flags& flags, const checker::history& h) {
  auto parts = checker::split_by_model(h);
  if (parts.empty()) {
    return refuse_check(
        absl::StrCat(
            h.source,
            ": --model is needed: no operation says by which model it is to be checked, as in "
            ":model :map"));
  }
  int code = exit_valid;
  std::size_t left_out = h.operations.size();
  for (checker::modelled_part& part : parts) {
    left_out -= part.numbers.size();
    code = worse(code, check_by(flags, std::move(part.operations), part.model, part.initial));
  }
  if (left_out != 0) {
    std::cerr << h.source << ": " << left_out << " of " << h.operations.size()
              << " operations name no model, and were not checked\n";
  }
  return code;
}

// The file's text is freed when this returns; the history does not refer to it.
absl::StatusOr<checker::history> read_file(const check_flags& flags, const std::string& path) {
  std::string text;
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored))
    return absl::InvalidArgumentError(absl::StrCat(path, " is a folder: name the files in it"));
  if (!read_text(path, text)) return absl::NotFoundError(absl::StrCat("cannot read ", path));
  checker::read_options reading;
  reading.independent = flags.independent;
  if (flags.nil == "observed") reading.nil = checker::nil_result::observed;
  if (flags.nil == "unobserved") reading.nil = checker::nil_result::unobserved;
  if (!flags.failed_cas.empty()) reading.failed_cas_observes = flags.failed_cas == "observed";
  return checker::read_history(text, path == "-" ? "standard input" : path, reading);
}

int check_one(const check_flags& flags, const std::string& path) {
  auto h = read_file(flags, path);
  if (!h.ok()) return refuse_check(std::string{h.status().message()});
  if (h->operations.empty()) return tell_of_nothing(flags, *h);
  if (flags.model.empty()) return check_self_described(flags, *h);
  return check_by(flags, *std::move(h), flags.model);
}

}  // namespace

void add_check_command(CLI::App& app, int& exit_code) {
  auto flags = std::make_shared<check_flags>();
  CLI::App* const command = app.add_subcommand(
      "check",
      "Check histories for linearizability: Jepsen's EDN (vectors, or a map a line), the same as "
      "JSON, JSON with a line for each operation, and the text of Jepsen's console log.\n"
      "Exit codes: 0 valid, 1 invalid, 2 unknown (a limit was reached, or nothing was called), "
      "254 wrong arguments or a file that cannot be read; of several files the worst.");
  command->add_option("FILE", flags->files, "Histories; - is standard input")->required();
  command->add_option(
      "--model",
      flags->model,
      absl::StrCat(
          "What the object does, one at a time; "
          "not needed for the history of a report of atomix sim. One of ",
          absl::StrJoin(checker::model_names(), ", ")));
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
  command
      ->add_option(
          "--time-limit",
          flags->time_limit,
          "Limit for each file; beyond it the verdict is unknown")
      ->type_name("DURATION")
      ->capture_default_str();
  command->add_option("-o,--output", flags->output, "text, or json: one object a file")
      ->type_name("FORMAT")
      ->check(one_of({"text", "json"}))
      ->capture_default_str();
  command->add_flag("--order", flags->order, "Print the order found");
  command->callback([flags, &exit_code] {
    const auto limit = parse_seconds(flags->time_limit);
    if (!limit.ok()) {
      exit_code =
          refuse_check(absl::StrCat("--time-limit: ", std::string{limit.status().message()}));
      return;
    }
    flags->seconds = std::chrono::duration<double>(*limit).count();
    exit_code = exit_valid;
    for (const std::string& file : flags->files)
      exit_code = worse(exit_code, check_one(*flags, file));
  });
}

}  // namespace atomix::tools

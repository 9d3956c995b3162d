// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_file.hpp"

#include "command_line/stopwatch.hpp"
#include "sim/checker/formats/line_order.hpp"
#include "sim/world/record/escape.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <numeric>
#include <utility>

#include "tools/sim/check/check_input.hpp"
#include "tools/sim/check/check_verdicts.hpp"

namespace atomix::tools {
namespace {

using checker::omission;
using checker::verdict;
using checker::workload;

bool has_transactions(const std::string& model) {
  const auto made = workload::make(model);
  return made.ok() && made->has_transactions();
}

const char* option_for(const omission& found) {
  return found.what == omission::kind::stray_lines ? ignore_stray_lines : ignore_times;
}

std::string command_for(const check_flags& flags, const std::string& path) {
  std::string text =
      "atomix check " + sim::shell_word(path) + (flags.independent ? " --independent" : "");
  const std::pair<const char*, std::string> given[] = {
      {"--model", flags.model},
      {"--isolation", flags.isolation},
      {"--init", flags.init},
      {"--nil", flags.nil},
      {"--failed-cas", flags.failed_cas},
      {"--ignore", absl::StrJoin(flags.ignored, ",")},
      {"--time-limit", flags.has_time_limit ? flags.time_limit : ""}};
  for (const auto& [flag, value] : given)
    if (!value.empty()) absl::StrAppend(&text, " ", flag, " ", sim::shell_word(value));
  return text;
}

class file_check {
 public:
  file_check(const check_flags& flags, std::optional<checker::value> initial, std::string path)
      : flags_(flags),
        initial_(std::move(initial)),
        path_(std::move(path)),
        progress_(check_input::name_of(path_)) {}

  int run(const std::string& page_path) {
    if (has_transactions(flags_.model) && page_path.empty()) {
      if (const std::optional<int> code = check_in_pieces()) return *code;
    }
    check_input input{path_, progress_};
    auto h = checker::read_history(input.text(), input.name(), begin_reading());
    if (const absl::Status read = input.finish(); !read.ok()) return refuse_check(read);
    if (!h.ok()) return refuse_check(h.status());
    // An empty history may have been lost, so it must not be reported as valid.
    if (h->operations.empty()) {
      return conclude(unknown_outcome(
          h->source,
          0,
          "No operation was called, so there is nothing to judge. Is it the right file?"));
    }
    if (!page_path.empty()) page_ = std::make_unique<check_page>(*h, command_for(flags_, path_));
    const bool is_one_part = !flags_.model.empty() && (initial_ || h->initial_values.empty());
    const int code = is_one_part ? check_whole(*std::move(h)) : check_parts(*h);
    if (page_ == nullptr || code == exit_bad_arguments) return code;
    return worse(code, write_page(page_path));
  }

 private:
  [[nodiscard]] absl::StatusOr<workload> make_workload(
      const std::string& model, std::optional<checker::value> initial) const {
    auto made =
        workload::make(model, has_transactions(model) ? flags_.isolation : "", std::move(initial));
    if (made.ok() && flags_.ignores(ignore_false_cas)) made->ignore_false_cas();
    if (made.ok() && flags_.has_time_limit)
      made->extend_search([this] { return watch_.seconds() < flags_.seconds; });
    return made;
  }

  [[nodiscard]] checker::read_options begin_reading() {
    omissions_.clear();
    checker::read_options reading;
    reading.on_omission = [this](const omission& found) {
      if (!flags_.ignores(option_for(found))) omissions_.push_back(found);
    };
    reading.independent = flags_.independent;
    reading.has_transactions = has_transactions(flags_.model);
    if (flags_.nil == "observed") reading.nil = checker::nil_result::observed;
    if (flags_.nil == "unobserved") reading.nil = checker::nil_result::unobserved;
    if (!flags_.failed_cas.empty()) reading.failed_cas_observes = flags_.failed_cas == "observed";
    return reading;
  }

  // Whether the order of the times may give the history another verdict than that of the lines.
  [[nodiscard]] bool has_two_orders(bool needs_real_time) const {
    return needs_real_time
           && std::ranges::contains(omissions_, omission::kind::times, &omission::what);
  }

  // Keeps no transaction as it is written. Returns nothing if the file must be read again, because
  // the order of its times needs a check too.
  std::optional<int> check_in_pieces() {
    auto model = make_workload(flags_.model, initial_);
    if (!model.ok()) return refuse_check(model.status());
    model->require_proof();
    check_input input{path_, progress_};
    const auto report = model->check(input.text(), input.name(), begin_reading());
    if (const absl::Status read = input.finish(); !read.ok()) return refuse_check(read);
    if (!report.ok()) return refuse_check(report.status());
    std::error_code ignored;
    const bool can_read_again = path_ != "-" && std::filesystem::is_regular_file(path_, ignored);
    if (has_two_orders(model->needs_real_time()) && can_read_again) return std::nullopt;
    check_outcome outcome = outcome_of_anomalies(input.name(), *model, *report, watch_.seconds());
    weigh_omissions(outcome, model->needs_real_time(), std::nullopt);
    return conclude(std::move(outcome));
  }

  int check_whole(checker::history h) {
    std::vector<std::size_t> numbers(page_ == nullptr ? 0 : h.operations.size());
    std::iota(numbers.begin(), numbers.end(), 0);
    return check_part({flags_.model, std::move(h), std::move(numbers)}, true);
  }

  // Checks each operation by its own model and initial value.
  int check_parts(const checker::history& h) {
    auto parts = checker::split_by_model(h, flags_.model);
    if (parts.empty()) {
      return refuse_check(
          h.source + ": --model is needed: no operation says by which model it is to be checked, as in :model :map");
    }
    std::vector<std::string> models;
    bool has_success = false;
    without_model_ = h.operations.size();
    for (const checker::modelled_part& part : parts) {
      models.push_back(part.model);
      without_model_ -= part.numbers.size();
      has_success = has_success || std::ranges::any_of(part.numbers, [&h](std::size_t i) {
                      return h.operations[i].known == checker::certainty::ok;
                    });
    }
    if (const absl::Status fit = check_options_apply(flags_, models); !fit.ok())
      return refuse_check(fit);
    int code = exit_valid;
    for (checker::modelled_part& part : parts)
      code = worse(code, check_part(std::move(part), parts.size() == 1 || !has_success));
    return without_model_ == 0 ? code : worse(code, tell_of_missing_models(h));
  }

  int tell_of_missing_models(const checker::history& h) {
    if (page_ != nullptr) page_->add_unchecked(without_model_);
    const std::string fact = absl::StrCat(
        without_model_,
        " of ",
        h.operations.size(),
        " operations name no model, and were not checked");
    if (flags_.ignores(ignore_no_model)) {
      std::cerr << h.source << ": " << fact << "\n";
      return exit_valid;
    }
    const checker::operation& first =
        *std::ranges::find(h.operations, "", &checker::operation::model);
    return conclude(unknown_outcome(
        h.source,
        h.operations.size(),
        absl::StrCat(
            fact,
            ". The first is the ",
            checker::describe(first),
            ". Write :model at each call, or give --ignore ",
            ignore_no_model,
            ".")));
  }

  int check_part(checker::modelled_part part, bool is_whole) {
    if (initial_) part.initial = initial_;
    const auto as_workload = make_workload(part.model, part.initial);
    const bool needs_real_time = !as_workload.ok() || as_workload->needs_real_time();
    std::optional<verdict> by_times;
    if (auto sorted = has_two_orders(needs_real_time) ? checker::in_order_of_times(part.operations)
                                                      : std::nullopt) {
      const auto other =
          judge({part.model, *std::move(sorted), {}, part.initial}, is_whole, nullptr);
      if (other.ok()) by_times = other->answer;
    }
    auto outcome = judge(std::move(part), is_whole, page_.get());
    if (!outcome.ok()) return refuse_check(outcome.status());
    weigh_omissions(*outcome, needs_real_time, by_times);
    return conclude(*std::move(outcome));
  }

  absl::StatusOr<check_outcome> judge(
      checker::modelled_part part, bool is_whole, check_page* page) const {
    if (!workload::knows(part.model))
      return check_for_linearizability(flags_, std::move(part), is_whole, page);
    auto model = make_workload(part.model, part.initial);
    if (!model.ok()) return model.status();
    if (is_whole) model->require_proof();
    const stopwatch watch;
    const auto report = model->check(part.operations);
    if (!report.ok()) return report.status();
    if (page != nullptr) page->add(*report, part.numbers, model->property());
    return outcome_of_anomalies(part.operations.source, *model, *report, watch.seconds());
  }

  // A skipped line may hide a violation. A wrong order may also feign one.
  void weigh_omissions(
      check_outcome& outcome, bool needs_real_time, std::optional<verdict> by_times) const {
    const verdict by_lines = outcome.answer;
    for (const omission& each : omissions_) {
      const bool is_settled = each.what == omission::kind::times && by_times == by_lines;
      const bool matters = each.what == omission::kind::stray_lines
                               ? by_lines != verdict::invalid
                               : needs_real_time && !is_settled;
      if (matters) {
        outcome.doubt(
            absl::StrCat(
                each.sentence,
                " To accept the file as it is, give --ignore ",
                option_for(each),
                "."));
      } else {
        outcome.warnings.push_back(each.sentence);
      }
    }
  }

  int conclude(check_outcome outcome) {
    if (without_model_ != 0) outcome.fields["operations_without_model"] = without_model_;
    if (page_ != nullptr && !outcome.reasons.empty()) page_->add_doubt(outcome.reasons.front());
    return tell(flags_, outcome);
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

  const check_flags& flags_;
  const std::optional<checker::value> initial_;
  const std::string path_;
  const stopwatch watch_;
  check_progress progress_;
  std::unique_ptr<check_page> page_;
  std::vector<omission> omissions_;  // but those that --ignore names
  std::size_t without_model_ = 0;    // operations
};

}  // namespace

absl::Status check_options_apply(const check_flags& flags, const std::vector<std::string>& models) {
  const std::string names = absl::StrJoin(models, ", ");
  if (!flags.isolation.empty() && std::ranges::none_of(models, has_transactions)) {
    return absl::InvalidArgumentError(
        "--isolation is only for list-append and rw-register, not for " + names);
  }
  const bool wants_order =
      flags.order || flags.nil == "unobserved" || flags.failed_cas == "observed";
  if (!wants_order || !std::ranges::all_of(models, workload::knows)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--order, --nil unobserved and --failed-cas observed are only for linearizability, not for "
      + names);
}

int check_file(
    const check_flags& flags,
    const std::optional<checker::value>& initial,
    const std::string& path,
    const std::string& page_path) {
  return file_check{flags, initial, path}.run(page_path);
}

}  // namespace atomix::tools

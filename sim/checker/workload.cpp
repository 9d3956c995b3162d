// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/workload.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/seen_changes.hpp"
#include "sim/checker/transactions/isolation_check.hpp"
#include "sim/checker/workloads/register_calls.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <map>

namespace atomix::checker {
namespace {

// Splits "list-append:serializable" into its model and its level.
std::pair<std::string_view, std::string_view> model_and_level(std::string_view name) {
  const std::size_t colon = name.find(':');
  const std::string_view model = name.substr(0, colon);
  const bool has_level = model == "list-append" || model == "rw-register";
  if (!has_level || colon == std::string_view::npos) return {name, {}};
  return {model, name.substr(colon + 1)};
}

absl::StatusOr<anomaly_report> from_source(
    const std::string& source, absl::StatusOr<anomaly_report> found) {
  if (found.ok() || source.empty()) return found;
  return absl::InvalidArgumentError(cat(source, ": ", std::string{found.status().message()}));
}

absl::Status check_object(
    const std::string& model,
    const std::optional<value>& initial,
    const part& object,
    anomaly_report& report) {
  if (model == "set-full") return check_full_set(object, report);
  if (model == "total-queue") return check_total_queue(object, report);
  if (model == "counter-bounds") return check_counter_bounds(object, report);
  if (model == "unique-ids") return check_unique_ids(object, report);
  if (model == "log") return check_log(object, report);
  return check_bank(object, {initial, model != "bank"}, report);
}

}  // namespace

const std::vector<std::string>& workload::names() {
  static const std::vector<std::string> all = absl::StrSplit(other_model_names, ", ");
  return all;
}

bool workload::knows(std::string_view model) {
  return std::ranges::contains(names(), model_and_level(model).first);
}

absl::StatusOr<workload> workload::make(
    std::string_view model, std::string_view level, std::optional<value> initial) {
  if (!knows(model)) {
    return make_model(model).ok() ? absl::InvalidArgumentError(
                                        cat("a ", model, " is checked only for linearizability"))
                                  : make_model(model).status();
  }
  workload made;
  made.model_ = model_and_level(model).first;
  if (level.empty()) level = model_and_level(model).second;
  if (!level.empty() && !made.has_transactions())
    return absl::InvalidArgumentError("only list-append and rw-register have an isolation level");
  const auto parsed = parse_isolation(made.joins_keys() ? "strong-session-serializable" : level);
  if (!parsed.ok()) return parsed.status();
  made.level_ = *parsed;
  made.is_repeatable_read_ = is_repeatable_read(level);
  const bool has_registers = made.model_ == "rw-register" || made.joins_keys();
  if (initial && !has_registers && !(model.starts_with("bank") && is_start_of_bank(*initial)))
    return absl::InvalidArgumentError(cat(made.model_, " cannot start with ", brief(*initial)));
  made.initial_ = std::move(initial);
  return made;
}

bool workload::has_transactions() const {
  return model_ == "list-append" || model_ == "rw-register";
}

bool workload::needs_real_time() const {
  return level_.order == order_basis::real_time && model_ != "unique-ids";
}

std::string workload::name() const {
  return has_transactions() ? model_ + ":" + level_.name() : model_;
}

std::string workload::property() const {
  if (model_ == "log") return "a consistent log";
  return has_transactions() ? level_.name() : model_;
}

transaction_history workload::empty_history() const {
  return transaction_history{
      model_ == "list-append" ? data_kind::lists : data_kind::registers,
      initial_.value_or(value{})};
}

absl::StatusOr<anomaly_report> workload::judge(const transaction_history& h) const {
  auto report = check_isolation(h, level_, may_go_on_);
  if (!report.ok()) return report;
  if (joins_keys()) report->strongest.reset();
  const bool needs_proof = requires_proof_ && report->answer == verdict::valid;
  if (const char* const why = needs_proof ? lack_of_proof(h) : nullptr) {
    report->doubt(why);
    report->strongest.reset();
  }
  if (is_repeatable_read_) {
    report->notes.emplace_back(
        "repeatable-read means serializable here. PostgreSQL's level of that name is "
        "snapshot-isolation.");
  }
  const bool has_garbage = std::ranges::contains(report->anomalies, "garbage-read", &anomaly::name);
  if (has_garbage && h.kind() == data_kind::registers && !initial_) {
    report->notes.emplace_back(
        "Each key holds nil at first, unless another initial value is given.");
  }
  return report;
}

absl::StatusOr<anomaly_report> workload::check_transactions(const history& h) const {
  transaction_history all = empty_history();
  const std::optional<register_calls> calls =
      joins_keys() ? std::optional{register_calls{h}} : std::nullopt;
  for (const operation& op : h.operations) {
    const auto one = calls ? calls->as_transaction(op) : op;
    const absl::Status added = one.ok() ? all.add(h.number_of(op), *one) : one.status();
    if (!added.ok()) return at_operation(op, added);
  }
  all.finish(true);
  auto report = judge(all);
  // The failed calls of registers become transactions without steps, which `judge` takes for reads.
  if (report.ok() && report->answer == verdict::valid && joins_keys() && requires_proof_) {
    if (const char* const why = lack_of_changes(h)) report->doubt(why);
  }
  const auto mismatches = std::ranges::count_if(h.operations, [](const operation& op) {
    return op.f == "cas" && op.known == certainty::ok && op.result == value{false};
  });
  if (report.ok() && joins_keys() && mismatches != 0 && !ignores_false_cas_) {
    report->doubt(cat(
        mismatches,
        " of the calls are a cas that returned false, which sequential cannot judge. Record "
        "each as a read of the value that it found, or as failed; or give --ignore false-cas."));
  }
  return report;
}

absl::StatusOr<anomaly_report> workload::check_objects(const history& h) const {
  std::map<std::optional<value>, part> objects;
  for (const operation& op : h.operations) {
    objects.try_emplace(op.key, part{&h, op.key, {}})
        .first->second.numbers.push_back(h.number_of(op));
  }
  anomaly_report report{.operations = h.operations.size()};
  for (const auto& [key, object] : objects) {
    if (absl::Status fits = check_object(model_, initial_, object, report); !fits.ok()) return fits;
  }
  constexpr std::size_t notes_max = 5;  // each object may add some
  report.notes.resize(std::min(report.notes.size(), notes_max));
  if (!std::ranges::contains(h.operations, certainty::ok, &operation::known))
    report.doubt("No operation succeeded, so there is nothing to judge.");
  return report;
}

// Each call for an id shows the state.
const char* workload::lack_of_proof_in(const history& h) const {
  if (!requires_proof_ || model_ == "unique-ids") return nullptr;
  return lack_of_proof(h, [this](const history& reads) {
    const auto report = check_objects(reads);
    return report.ok() && report->answer == verdict::invalid;
  });
}

absl::StatusOr<anomaly_report> workload::check(const history& h) const {
  if (has_transactions() || joins_keys()) return from_source(h.source, check_transactions(h));
  auto report = from_source(h.source, check_objects(h));
  if (!report.ok() || report->answer != verdict::valid) return report;
  if (const char* const why = lack_of_proof_in(h)) report->doubt(why);
  return report;
}

absl::StatusOr<anomaly_report> workload::check(
    text_stream& text, const std::string& source, read_options options) const {
  options.has_transactions = has_transactions();
  if (!has_transactions()) {
    const auto whole = read_history(text, source, options);
    return whole.ok() ? check(*whole) : whole.status();
  }
  transaction_history all = empty_history();
  const auto add = [&all](std::size_t number, const operation& op, std::size_t) {
    return all.add(number, op);
  };
  const auto notes = read_operations(text, source, options, add);
  if (!notes.ok()) return notes.status();
  if (!notes->initial_values.empty() && !initial_) {
    return absl::InvalidArgumentError(
        cat(source, ": the file has :init. Give that value with --init, or leave out --model."));
  }
  all.finish(notes->has_line_for_each_event);
  return from_source(source, judge(all));
}

}  // namespace atomix::checker

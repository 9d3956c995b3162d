// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/model.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/history/elements.hpp"
#include "sim/checker/models/models.hpp"

#include <absl/strings/str_join.h>

namespace atomix::checker {
namespace {

struct model_entry {
  std::string_view name;
  model_ptr (*make)(const std::optional<value>& initial);
  bool may_start;  // the model accepts an initial value from the user
};

constexpr model_entry model_catalog[] = {
    {"register", [](const auto& initial) { return make_register_model(initial, false); }, true},
    {"cas-register", [](const auto& initial) { return make_register_model(initial, true); }, true},
    {"multi-register", make_multi_register_model, true},
    {"mutex", [](const auto&) { return make_mutex_model(); }, false},
    {"counter", make_counter_model, true},
    {"map", make_map_model, true},
    {"set", make_set_model, true},
    {"queue", make_queue_model, true},
    {"unordered-queue", make_unordered_queue_model, true},
    {"lock", [](const auto&) { return make_lock_model(); }, false},
    {"election", [](const auto&) { return make_election_model(); }, false},
};

}  // namespace

std::string model::show(const value& state) const {
  return cat("the ", name(), " holds ", brief(state));
}

std::vector<machine_model_entry>& machine_models() {
  static std::vector<machine_model_entry> all;
  return all;
}

const std::vector<std::string>& model_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const model_entry& e : model_catalog)
      all.emplace_back(e.name);
    for (const machine_model_entry& e : machine_models())
      all.push_back(e.name);
    return all;
  }();
  return names;
}

absl::StatusOr<model_ptr> make_model(std::string_view name, const std::optional<value>& initial) {
  const auto cannot_start = [name] {
    return absl::InvalidArgumentError(
        cat("a ", name, " begins empty or free, remove the initial value"));
  };
  for (const machine_model_entry& e : machine_models()) {
    if (e.name != name) continue;
    if (initial) return cannot_start();
    return e.make(e.name);
  }
  for (const model_entry& e : model_catalog) {
    if (e.name != name) continue;
    if (initial && !e.may_start) return cannot_start();
    model_ptr made = e.make(initial);
    if (made == nullptr)
      return absl::InvalidArgumentError(cat("a ", name, " cannot start with ", brief(*initial)));
    return made;
  }
  return absl::InvalidArgumentError(
      cat("there is no model '",
          brief_text(name),
          "', use one of ",
          absl::StrJoin(model_names(), ", "),
          ", ",
          other_model_names));
}

absl::Status unknown_operation(
    const operation& op, std::string_view name, std::string_view operations) {
  return absl::InvalidArgumentError(
      cat("'",
          brief_text(op.f),
          "' is no operation of a ",
          name,
          ", which has ",
          operations,
          ". Is another --model meant?"));
}

absl::Status accepts_queued(const operation& op, std::string_view name) {
  if (op.f == "dequeue") return absl::OkStatus();
  if (op.f == "drain" && op.known == certainty::ok && !elements_of(op.result))
    return check_result(op, false, "a list or a set");
  if (op.f != "enqueue") return unknown_operation(op, name, "enqueue, dequeue and drain");
  return op.argument.is_nil() ? wrong_argument(op, "something to put in") : absl::OkStatus();
}

bool only_confirms(const operation& op) {
  const value& told = op.result;
  return told.is_nil() || told == op.argument || told.is_word("ok") || told == value{"ok"}
         || told == value{"OK"};
}

absl::Status check_result(const operation& op, bool fits, std::string_view what) {
  if (fits || op.known != certainty::ok) return absl::OkStatus();
  return absl::InvalidArgumentError(
      cat("'", brief_text(op.f), "' needs ", what, " as its result, not ", brief(op.result), "."));
}

absl::Status check_results_of_writes(const history& h, const model& m) {
  for (const operation& op : h.operations) {
    const bool is_quiet = only_confirms(op) || op.result == value{true};
    if (op.known != certainty::ok || is_quiet || !op.model.empty() || !m.ignores_result(op))
      continue;
    return absl::InvalidArgumentError(
        cat(h.source,
            ": ",
            called_at(op),
            ": a ",
            m.name(),
            " cannot judge the result ",
            brief(op.result),
            " of '",
            brief_text(op.f),
            "'. Repeat the argument or write nil. If the call had no effect, write :fail."));
  }
  return absl::OkStatus();
}

absl::Status wrong_argument(const operation& op, std::string_view what) {
  return absl::InvalidArgumentError(
      cat("'", brief_text(op.f), "' needs ", what, ", not ", brief(op.argument), "."));
}

}  // namespace atomix::checker

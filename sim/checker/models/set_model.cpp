// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/models/set_pruning.hpp"

#include <algorithm>
#include <map>

namespace atomix::checker {
namespace {

// Returns an item that occurs more than once, or null. A result with such an item is not a set.
const value* repeated(const value& v) {
  const auto* items = v.items();
  if (items == nullptr) return nullptr;
  std::vector<const value*> sorted;
  for (const value& item : *items)
    sorted.push_back(&item);
  std::sort(sorted.begin(), sorted.end(), [](const value* a, const value* b) { return *a < *b; });
  const auto twice = std::adjacent_find(
      sorted.begin(), sorted.end(), [](const value* a, const value* b) { return *a == *b; });
  return twice == sorted.end() ? nullptr : *twice;
}

bool has(const value& set, const value& item) {
  return set.find(item) != nullptr;
}

// What is known of one item: enough to refute a read.
struct element_fate {
  std::size_t first_call = operation::never;    // the first call of an add
  std::size_t first_return = operation::never;  // the first return of a successful add
  std::size_t first_done = 0;                   // index of that add in the part
  bool removed = false;                         // a remove was called
};

class set_model final : public model {
 public:
  explicit set_model(value initial) : initial_(std::move(initial)) {}

  [[nodiscard]] std::string_view name() const override { return "set"; }
  [[nodiscard]] absl::Status accepts(const operation& op) const override {
    const bool is_bool = op.result.as<bool>() != nullptr;
    if (op.f == "add" || op.f == "remove") return absl::OkStatus();
    if (op.f == "contains")
      return check_result(op, is_bool || unobserved(op.result), "true or false");
    if (op.f != "read") return unknown_operation(op, name(), "add, remove, contains and read");
    return check_result(op, op.known != certainty::ok || as_set(op.result), "a set");
  }
  [[nodiscard]] bool ignores_result(const operation& op) const override {
    return !observes(op) && op.result.as<bool>() == nullptr;
  }
  [[nodiscard]] value initial() const override { return initial_; }
  [[nodiscard]] bool observes(const operation& op) const override {
    return op.f == "read" || op.f == "contains";
  }
  // A read of the whole set sees all items at once, so a history with one cannot be partitioned.
  [[nodiscard]] bool divides() const override { return true; }
  [[nodiscard]] std::vector<value> touches(const operation& op) const override {
    if (op.f == "read") return {};
    return {op.argument};
  }
  [[nodiscard]] std::optional<value> step(const value& state, const operation& op) override {
    const bool ok = op.known == certainty::ok;
    if (op.f == "read") {
      if (!ok || unobserved(op.result)) return state;
      if (as_set(op.result) == state && repeated(op.result) == nullptr) return state;
      return std::nullopt;
    }
    const bool present = has(state, op.argument);
    const auto* told = ok ? op.result.as<bool>() : nullptr;
    if (op.f == "contains") {
      if (told == nullptr || *told == present) return state;
      return std::nullopt;
    }
    const bool changes = present == (op.f == "remove");
    if (told != nullptr && *told != changes && op.argument != op.result) return std::nullopt;
    return changes ? changed(state, op.argument, !present) : state;
  }
  [[nodiscard]] std::optional<counterexample> screen(const part& p) const override {
    const std::map<value, element_fate> fates = fates_of(p);
    for (std::size_t i = 0; i < p.size(); ++i) {
      const operation& op = p.at(i);
      if (op.f != "read" || op.known != certainty::ok || unobserved(op.result)) continue;
      if (const value* item = repeated(op.result)) {
        return counterexample{
            p.numbers[i],
            cat("The ",
                describe(op),
                " has ",
                brief(*item),
                " more than once, which is impossible in a set.")};
      }
      const value seen = *as_set(op.result);
      for (const auto& [item, nothing] : seen.as<dictionary>()->entries) {
        const auto known = fates.find(item);
        if (has(initial_, item) || (known != fates.end() && known->second.first_call < op.ret))
          continue;
        return counterexample{
            p.numbers[i],
            cat("The ",
                describe(op),
                " has ",
                brief(item),
                ", which nobody ",
                known == fates.end() ? "ever added." : "had begun to add before it returned."),
            {},
            item};
      }
      for (const auto& [item, f] : fates) {
        if (f.removed || f.first_return >= op.call || has(seen, item)) continue;
        return counterexample{
            p.numbers[i],
            cat("The ",
                describe(op),
                " lacks ",
                brief(item),
                ", which was acknowledged before it began, and nobody removed it: ",
                describe(p.at(f.first_done)),
                "."),
            {p.numbers[f.first_done]}};
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<decision> decide(const part& p) const override {
    const growing_set growing{p, initial_, [this](const value& v) { return unobserved(v); }};
    return growing.decide();
  }
  void study(const part& p) override {
    pruning_ = set_pruning{p, [this](const value& v) { return unobserved(v); }};
  }
  [[nodiscard]] bool hopeless(const value& state, const outlook& now) const override {
    return pruning_.refutes(state, now.position);
  }

 private:
  static value changed(const value& state, const value& item, bool present) {
    value next = state;
    auto& entries = next.as<dictionary>()->entries;
    const auto i = std::ranges::lower_bound(entries, item, {}, &std::pair<value, value>::first);
    if (present) {
      entries.insert(i, {item, value{}});
    } else {
      entries.erase(i);
    }
    return next;
  }
  static std::map<value, element_fate> fates_of(const part& p) {
    std::map<value, element_fate> fates;
    for (std::size_t i = 0; i < p.size(); ++i) {
      const operation& op = p.at(i);
      if (op.f == "remove") fates[op.argument].removed = true;
      if (op.f != "add") continue;
      element_fate& f = fates[op.argument];
      f.first_call = std::min(f.first_call, op.call);
      if (op.ret >= f.first_return) continue;
      f.first_return = op.ret;
      f.first_done = i;
    }
    return fates;
  }

  value initial_;
  set_pruning pruning_;
};

}  // namespace

model_ptr make_set_model(const std::optional<value>& initial) {
  std::optional<value> first = as_set(initial.value_or(value{}));
  return first ? std::make_unique<set_model>(*std::move(first)) : nullptr;
}

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/models/models.hpp"

#include <algorithm>

namespace atomix::checker {
namespace {

// Also accepts strings, because JSON has no keywords.
bool is_one_of(const value& v, std::string_view name, std::string_view letter) {
  const auto* text = v.as<std::string>();
  const std::string_view word = text == nullptr ? std::string_view{} : *text;
  return word == name || word == letter || v.is_word(name) || v.is_word(letter);
}

bool is_micro(const value& v) {
  const auto* items = v.items();
  if (items == nullptr || items->size() < 2 || items->size() > 3) return false;
  const value& f = items->front();
  return is_one_of(f, "read", "r") || (items->size() == 3 && is_one_of(f, "write", "w"));
}
bool is_read(const std::vector<value>& micro) {
  return is_one_of(micro[0], "read", "r");
}

// Whether `told` is the step `asked` with its result.
bool completes(const value& asked, const value& told) {
  if (!is_micro(told)) return false;
  const std::vector<value>& before = *asked.items();
  const std::vector<value>& after = *told.items();
  if (is_read(before) != is_read(after) || before[1] != after[1]) return false;
  return is_read(before) || before[2].is_nil() || before[2] == after[2];
}

// Several registers, read and written together. The state is a map of those that were written.
class multi_register_model final : public model {
 public:
  /// `others` is the initial value of each register that `initial` does not name.
  multi_register_model(value initial, value others)
      : initial_(std::move(initial)), others_(std::move(others)) {}

  [[nodiscard]] std::string_view name() const override { return "multi-register"; }
  [[nodiscard]] absl::Status accepts(const operation& op) const override {
    if (op.f != "txn" && op.f != "read" && op.f != "write")
      return unknown_operation(op, name(), "txn, read and write");
    const auto* items = op.argument.items();
    if (items == nullptr || !std::all_of(items->begin(), items->end(), is_micro))
      return wrong_argument(op, "a list such as [[:read :x nil] [:write :y 1]]");
    const auto* results = op.result.items();
    if (op.known == certainty::ok
        && (results == nullptr || !std::ranges::equal(*items, *results, completes))) {
      return absl::InvalidArgumentError(
          "'" + op.f + "' needs a result of the same shape as its argument, not " + brief(op.result)
          + ".");
    }
    return absl::OkStatus();
  }
  [[nodiscard]] value initial() const override { return initial_; }
  [[nodiscard]] bool observes(const operation& op) const override {
    const auto& items = *op.argument.items();
    return std::ranges::all_of(items, [](const value& v) { return is_read(*v.items()); });
  }
  [[nodiscard]] bool divides() const override { return true; }
  [[nodiscard]] std::vector<value> touches(const operation& op) const override {
    std::vector<value> keys;
    for (const value& micro : *op.argument.items())
      keys.push_back((*micro.items())[1]);
    return keys;
  }
  [[nodiscard]] std::optional<value> step(const value& state, const operation& op) override {
    value next = state;
    const bool ok = op.known == certainty::ok;
    for (const value& v : ok ? *op.result.items() : *op.argument.items()) {
      const auto& micro = *v.items();
      const value* held = next.find(micro[1]);
      if (!is_read(micro)) {
        write(next, micro[1], micro[2]);
        continue;
      }
      const value seen = micro.size() == 3 ? micro[2] : value{};  // Elle may leave out nil
      if (ok && !unobserved(seen) && seen != (held == nullptr ? others_ : *held))
        return std::nullopt;
    }
    return next;
  }

 private:
  static void write(value& state, const value& key, const value& content) {
    auto& entries = state.as<dictionary>()->entries;
    const auto i = std::ranges::lower_bound(entries, key, {}, &std::pair<value, value>::first);
    if (i != entries.end() && i->first == key) {
      i->second = content;
    } else {
      entries.insert(i, {key, content});
    }
  }

  value initial_;
  value others_;
};

}  // namespace

model_ptr make_multi_register_model(const std::optional<value>& initial) {
  value first = initial.value_or(value::map_of({}));
  const auto* map = first.as<dictionary>();
  // A map gives each register's initial value; any other value is that of all registers.
  if (map == nullptr || map->is_set)
    return std::make_unique<multi_register_model>(value::map_of({}), std::move(first));
  return std::make_unique<multi_register_model>(std::move(first), value{});
}

}  // namespace atomix::checker

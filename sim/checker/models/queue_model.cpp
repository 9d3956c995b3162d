// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/distinct_queue.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/models/queue_precheck.hpp"
#include "sim/checker/models/queue_pruning.hpp"

namespace atomix::checker {
namespace {

class queue_model final : public model {
 public:
  explicit queue_model(value initial) : initial_(std::move(initial)) {}

  [[nodiscard]] std::string_view name() const override { return "queue"; }
  [[nodiscard]] absl::Status accepts(const operation& op) const override {
    return accepts_queued(op, name());
  }
  [[nodiscard]] bool ignores_result(const operation& op) const override {
    return op.f == "enqueue";
  }
  [[nodiscard]] value initial() const override { return initial_; }
  [[nodiscard]] bool observes(const operation& op) const override {
    return op.f == "dequeue" && op.known == certainty::ok && op.result.is_nil();
  }
  [[nodiscard]] std::optional<value> step(const value& state, const operation& op) override {
    const auto& items = *state.items();
    if (op.f == "enqueue") {
      if (pruning_.refuses(items, op)) return std::nullopt;
      std::vector<value> next = items;
      next.push_back(pruning_.stored(op.argument));
      return value::of(std::move(next));
    }
    const bool ok = op.known == certainty::ok;
    if (items.empty()) return ok && !op.result.is_nil() ? std::nullopt : std::optional{state};
    if (ok ? items.front() != op.result : pruning_.promised(items.front())) return std::nullopt;
    return value::of({items.begin() + 1, items.end()});
  }
  [[nodiscard]] std::optional<decision> decide(const part& p) const override {
    if (!initial_.items()->empty()) return std::nullopt;
    return distinct_queue{p, discipline::first_in_first_out}.decide();
  }
  void study(const part& p) override { pruning_ = queue_pruning{p, initial_}; }
  void forget() override { pruning_ = {}; }
  [[nodiscard]] std::size_t rank(const operation& op) const override { return pruning_.rank(op); }
  [[nodiscard]] bool hopeless(const value& state, const outlook& now) const override {
    return pruning_.refutes(*state.items(), now);
  }
  [[nodiscard]] std::optional<counterexample> screen(const part& p) const override {
    return queue_precheck{p, initial_, discipline::first_in_first_out}.look();
  }

 private:
  value initial_;
  queue_pruning pruning_;
};

}  // namespace

model_ptr make_queue_model(const std::optional<value>& initial) {
  value first = initial.value_or(value::of({}));
  return first.items() == nullptr ? nullptr : std::make_unique<queue_model>(std::move(first));
}

}  // namespace atomix::checker

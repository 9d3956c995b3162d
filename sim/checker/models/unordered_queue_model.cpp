// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/distinct_queue.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/models/queue_precheck.hpp"

#include <algorithm>
#include <cstdint>

namespace atomix::checker {
namespace {

// The state is [items gone]: a sorted list, and how many of its items were taken by dequeues that
// never returned. Which items those took stays open until other dequeues decide it, because such a
// call may take effect at any later time.
class unordered_queue_model final : public model {
 public:
  explicit unordered_queue_model(value initial) : initial_(std::move(initial)) {}

  [[nodiscard]] std::string_view name() const override { return "unordered-queue"; }
  [[nodiscard]] absl::Status accepts(const operation& op) const override {
    return accepts_queued(op, name());
  }
  [[nodiscard]] bool ignores_result(const operation& op) const override {
    return op.f == "enqueue";
  }
  [[nodiscard]] value initial() const override { return state_of(*initial_.items(), 0); }
  [[nodiscard]] bool observes(const operation&) const override { return false; }
  [[nodiscard]] std::optional<value> step(const value& state, const operation& op) override {
    std::vector<value> items = *state.items()->front().items();
    const std::int64_t gone = *state.items()->back().as<std::int64_t>();
    const auto left = static_cast<std::int64_t>(items.size()) - gone;
    if (op.f == "enqueue") {
      items.insert(std::upper_bound(items.begin(), items.end(), op.argument), op.argument);
      return state_of(std::move(items), gone);
    }
    if (op.known == certainty::unknown) return left == 0 ? state : state_of(items, gone + 1);
    if (op.result.is_nil()) return left == 0 ? std::optional{state_of({}, 0)} : std::nullopt;
    const auto found = std::lower_bound(items.begin(), items.end(), op.result);
    if (left == 0 || found == items.end() || *found != op.result) return std::nullopt;
    items.erase(found);
    return state_of(std::move(items), gone);
  }
  [[nodiscard]] std::optional<counterexample> screen(const part& p) const override {
    return queue_precheck{p, initial_, discipline::any}.look();
  }
  [[nodiscard]] std::optional<decision> decide(const part& p) const override {
    if (!initial_.items()->empty()) return std::nullopt;
    return distinct_queue{p, discipline::any}.decide();
  }
  [[nodiscard]] std::string show(const value& state) const override {
    const auto& parts = *state.items();
    std::string text = cat("the queue holds ", brief(parts.front()));
    if (parts.back() == value{0}) return text;
    return cat(text, " but for ", brief(parts.back()), " that lost dequeues took");
  }

 private:
  static value state_of(std::vector<value> items, std::int64_t gone) {
    return value::of({value::of(std::move(items)), value{gone}});
  }

  value initial_;
};

}  // namespace

model_ptr make_unordered_queue_model(const std::optional<value>& initial) {
  value first = initial.value_or(value::of({}));
  if (first.items() == nullptr) return nullptr;
  std::vector<value> items = *first.items();
  std::sort(items.begin(), items.end());
  return std::make_unique<unordered_queue_model>(value::of(std::move(items)));
}

}  // namespace atomix::checker

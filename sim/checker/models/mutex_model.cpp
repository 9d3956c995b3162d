// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace atomix::checker {
namespace {

class mutex_model final : public model {
 public:
  [[nodiscard]] std::string_view name() const override { return "mutex"; }
  [[nodiscard]] absl::Status accepts(const operation& op) const override {
    if (op.f == "acquire" || op.f == "release") return absl::OkStatus();
    return unknown_operation(op, name(), "acquire and release");
  }
  [[nodiscard]] bool ignores_result(const operation&) const override { return true; }
  [[nodiscard]] value initial() const override { return value{false}; }
  [[nodiscard]] bool observes(const operation&) const override { return false; }
  [[nodiscard]] std::optional<value> step(const value& state, const operation& op) override {
    const bool held = state == value{true};
    if (held == (op.f == "acquire")) return std::nullopt;
    return value{!held};
  }
  // Acquisitions and releases must alternate, so it is enough to count them.
  [[nodiscard]] std::optional<counterexample> screen(const part& p) const override {
    if (auto found = count(p, "acquire", "release", 1)) {
      const operation& second = p.whole->operations[found->number];
      const auto holder = holder_before(p, second);
      found->sentence =
          cat("There are two holders: the ",
              describe(second),
              " succeeded before ",
              holder ? cat("the release that must follow the ",
                           describe(p.whole->operations[*holder]),
                           " was called.")
                     : found->sentence);
      if (holder) found->others = {*holder};
      return found;
    }
    if (auto found = count(p, "release", "acquire", 0)) {
      found->sentence =
          cat("Nobody held the mutex: the ",
              describe(p.whole->operations[found->number]),
              " succeeded before ",
              found->sentence);
      return found;
    }
    return std::nullopt;
  }
  [[nodiscard]] std::string show(const value& state) const override {
    return state == value{true} ? "the mutex is held" : "the mutex is free";
  }

 private:
  // Returns the likely holder when `second` succeeded: the process that acquired the mutex last and
  // has not called a release yet.
  static std::optional<std::size_t> holder_before(const part& p, const operation& second) {
    std::map<value, std::size_t> holders;  // by process
    for (std::size_t i = 0; i < p.size() && p.at(i).call < second.ret; ++i) {
      const operation& op = p.at(i);
      if (op.f == "release") holders.erase(op.process);
      if (op.f == "acquire" && op.ret < second.ret) holders[op.process] = i;
    }
    if (holders.empty()) return std::nullopt;
    const auto last =
        std::max_element(holders.begin(), holders.end(), [&p](const auto& a, const auto& b) {
          return p.at(a.second).ret < p.at(b.second).ret;
        });
    return p.numbers[last->second];
  }
  // Finds the first operation `f` that returned before enough of the `others` were called. The
  // first n operations need n - `free` of them.
  static std::optional<counterexample> count(
      const part& p, std::string_view f, std::string_view others, std::size_t free) {
    std::vector<std::size_t> calls;
    std::vector<std::pair<std::size_t, std::size_t>> by_return;
    for (std::size_t i = 0; i < p.size(); ++i) {
      const operation& op = p.at(i);
      if (op.f == others) calls.push_back(op.call);
      if (op.f == f && op.known == certainty::ok) by_return.emplace_back(op.ret, p.numbers[i]);
    }
    std::sort(by_return.begin(), by_return.end());
    for (std::size_t n = 0; n < by_return.size(); ++n) {
      const auto called = static_cast<std::size_t>(
          std::lower_bound(calls.begin(), calls.end(), by_return[n].first) - calls.begin());
      if (called + free >= n + 1) continue;
      return counterexample{
          by_return[n].second,
          called == 0 ? cat("any ", others, " had been called.")
                      : cat("more than ",
                            called,
                            " of the ",
                            n + 1 - free,
                            " ",
                            others,
                            "s that must come before it had been called.")};
    }
    return std::nullopt;
  }
};

}  // namespace

model_ptr make_mutex_model() {
  return std::make_unique<mutex_model>();
}

}  // namespace atomix::checker

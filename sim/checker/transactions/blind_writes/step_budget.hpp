// SPDX-License-Identifier: Apache-2.0
/// \file Limits a search by its steps, so that it has the same result on every machine.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

namespace atomix::checker {

class step_budget {
 public:
  /// Once the steps are used up, `may_go_on` can allow more.
  explicit step_budget(std::uint64_t steps, std::function<bool()> may_go_on = {})
      : limit_(steps), may_go_on_(std::move(may_go_on)) {}

  void spend(std::uint64_t steps) { used_ += steps; }
  [[nodiscard]] bool allows_more() {
    constexpr std::uint64_t steps_per_question = 100'000;
    if (used_ >= limit_ && may_go_on_ && may_go_on_()) limit_ = used_ + steps_per_question;
    return used_ < limit_;
  }

 private:
  std::uint64_t used_ = 0;
  std::uint64_t limit_;
  std::function<bool()> may_go_on_;
};

}  // namespace atomix::checker

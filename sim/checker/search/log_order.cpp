// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/search/log_order.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace atomix::checker {
namespace {

// Attempts with calls that never returned, in the whole part.
constexpr std::size_t tries_max = 10'000;

class log_reader {
 public:
  log_reader(model& m, const part& p) : model_(m), part_(p) {}

  std::optional<std::vector<std::size_t>> read() {
    if (!sort()) return std::nullopt;
    model_.forget();
    state_ = model_.initial();
    for (auto next = entries_.begin(); next != entries_.end(); ++next) {
      if (!take_one_of(next) && !take_after_lost(*next)) return std::nullopt;
    }
    return std::move(order_);
  }

 private:
  // Sorts the operations by log index. At the same index, commands come before queries.
  bool sort() {
    for (std::size_t i = 0; i < part_.size(); ++i) {
      const operation& op = part_.at(i);
      if (op.known == certainty::unknown) {
        lost_.push_back(i);
      } else if (op.index == 0) {
        return false;
      } else {
        entries_.push_back(i);
      }
    }
    std::sort(entries_.begin(), entries_.end(), [this](std::size_t a, std::size_t b) {
      const auto place = [this](std::size_t i) {
        return std::tuple{part_.at(i).index, model_.observes(part_.at(i)), i};
      };
      return place(a) < place(b);
    });
    return true;
  }

  // One entry may release a lock and grant it to a waiter, so take whichever of its operations
  // fits.
  bool take_one_of(std::vector<std::size_t>::iterator next) {
    const std::uint64_t index = part_.at(*next).index;
    for (auto i = next; i != entries_.end() && part_.at(*i).index == index; ++i) {
      if (!take(*i)) continue;
      std::rotate(next, i, i + 1);
      return true;
    }
    return false;
  }

  bool take_after_lost(std::size_t i) {
    for (auto lost = lost_.begin(); lost != lost_.end() && tries_ < tries_max; ++lost) {
      ++tries_;
      const value before = state_;
      const std::size_t latest_call = latest_call_;
      if (!take(*lost)) continue;
      if (take(i)) {
        lost_.erase(lost);
        return true;
      }
      order_.pop_back();
      state_ = before;
      latest_call_ = latest_call;
    }
    return false;
  }

  bool take(std::size_t i) {
    const operation& op = part_.at(i);
    if (op.ret < latest_call_) return false;
    auto next = model_.step(state_, op);
    if (!next) return false;
    state_ = *std::move(next);
    latest_call_ = std::max(latest_call_, op.call);
    order_.push_back(i);
    return true;
  }

  model& model_;
  const part& part_;
  std::vector<std::size_t> entries_;  // sorted by log index
  std::vector<std::size_t> lost_;     // operations with an unknown outcome, sorted by call
  std::vector<std::size_t> order_;
  value state_;
  std::size_t latest_call_ = 0;  // the latest call of the operations in the order
  std::size_t tries_ = 0;
};

}  // namespace

std::optional<std::vector<std::size_t>> order_of_log(model& m, const part& p) {
  return log_reader{m, p}.read();
}

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Requests of operators that wait for their outcome.
#pragma once

#include "actors/messages/messages.hpp"

#include "raft/base/check.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Invariant: each request is answered at most once, and at most one hand-over is in progress.
class operator_requests {
 public:
  /// The answer to a request; empty while the request must go on waiting.
  using outcome = std::optional<absl::Status>;

  void add(const removal& order) { removals_.push_back(order); }
  /// An earlier request for the same member gets the same answer, or ends if its kind differs.
  void add(const kind_change& order, log_time now) {
    const kind_change earlier = std::exchange(kinds_[order.name], {order, now}).first;
    if (!earlier.done) return;
    if (earlier.kind != order.kind)
      return earlier.done(absl::AbortedError("a later request asks for another kind"));
    kinds_[order.name].first.done = [earlier, order](const absl::Status& result) {
      earlier.done(result);
      order.done(result);
    };
  }
  /// Answers the removals for which `judge(order)` has an outcome.
  template <class Judge>
  void answer_removals(Judge judge) {
    for (removal& order : std::exchange(removals_, {})) {
      if (const outcome result = judge(order)) {
        order.done(*result);
      } else {
        removals_.push_back(std::move(order));
      }
    }
  }
  /// Answers the changes of kinds for which `judge(order, asked)` has an outcome.
  template <class Judge>
  void answer_kind_changes(Judge judge) {
    std::erase_if(kinds_, [&judge](const auto& each) {
      const auto& [order, asked] = each.second;
      const outcome result = judge(order, asked);
      if (result) order.done(*result);
      return result.has_value();
    });
  }
  [[nodiscard]] bool has_changes() const { return !removals_.empty() || !kinds_.empty(); }

  void begin_hand_over(const hand_over& order) {
    ATOMIX_CHECK(!is_handing_over(), "leadership is handed over once at a time");
    handed_over_ = order.done;
    wanted_leader_ = order.to;
  }
  /// None: any member.
  [[nodiscard]] node_id wanted_leader() const { return wanted_leader_; }
  void end_hand_over(const absl::Status& result) {
    ATOMIX_CHECK(is_handing_over(), "only a hand-over that has begun ends");
    std::exchange(handed_over_, nullptr)(result);
  }
  [[nodiscard]] bool is_handing_over() const { return handed_over_ != nullptr; }

  void begin_retirement(const retirement& order) { retiring_ = order; }
  void end_retirement() {
    ATOMIX_CHECK(is_retiring(), "only a retirement that has begun ends");
    std::exchange(retiring_, {}).done();
  }
  [[nodiscard]] bool is_retiring() const { return retiring_.done != nullptr; }

 private:
  node_id wanted_leader_;
  std::vector<removal> removals_;
  // By member name, with the time of the request.
  std::map<std::string, std::pair<kind_change, log_time>> kinds_;
  std::function<void(const absl::Status&)> handed_over_;
  retirement retiring_;
};

}  // namespace atomix::actors

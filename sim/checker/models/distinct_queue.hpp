// SPDX-License-Identifier: Apache-2.0
/// \file Decides, without a search, histories of queues in which each value is enqueued once, as in
/// most tests.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace atomix::checker {

/// In which order a queue is emptied.
enum class discipline : std::uint8_t { first_in_first_out, any };

/// Each value passes through the queue during some interval. There is an order if and only if no
/// value overtakes one that was enqueued before it, and each dequeue that found nothing has a
/// moment at which the queue could be empty (Henzinger, Sezgin, Vafeiadis 2013).
///
/// Our addition handles calls that never returned. Such an enqueue did not happen unless a dequeue
/// returned its value. Such dequeues may have taken the values that no dequeue returned. Order is
/// preserved, so the first such value goes to the first such dequeue, and so on, as far as needed.
///
/// Cost: n log n, and per value the number of those that overlap with it.
class distinct_queue {
 public:
  distinct_queue(const part& p, discipline d);

  /// Returns nothing if a value is enqueued twice, or is nil.
  [[nodiscard]] std::optional<decision> decide();

 private:
  static constexpr std::size_t nobody = operation::never;

  /// One value's way through the queue. Times are numbers of events in the part. An enqueue ends at
  /// the latest when its value is dequeued.
  struct passage {
    std::size_t in = nobody, out = nobody;  // positions in the part
    std::size_t in_call = 0, in_ret = 0, out_call = 0, out_ret = 0;
  };
  struct step {
    std::size_t time, place, i;
  };

  [[nodiscard]] std::size_t time(std::size_t position) const;
  [[nodiscard]] std::size_t stage_of(const passage& way) const;
  bool settle(passage way);
  void sort();
  [[nodiscard]] bool overtaken() const;
  bool find_empty_moments();
  [[nodiscard]] std::size_t how_many_left() const;
  void let_leave(std::size_t count);
  [[nodiscard]] std::vector<passage> in_order() const;
  [[nodiscard]] std::vector<std::size_t> order() const;

  const part& part_;
  bool fifo_;
  std::vector<std::size_t> events_;  // positions of calls and returns, sorted
  std::vector<passage> taken_;       // values that were dequeued, by call of the enqueue
  std::vector<passage> untaken_;     // values that were not, by return of the enqueue
  std::vector<std::size_t> lost_;    // dequeues that never returned, by call
  std::vector<std::size_t> empty_;   // dequeues that found nothing
  // By event: the dequeues that found nothing right after it.
  std::map<std::size_t, std::vector<std::size_t>> moments_;
};

}  // namespace atomix::checker

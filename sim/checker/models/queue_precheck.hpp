// SPDX-License-Identifier: Apache-2.0
/// \file Quick proofs that the history of a queue is not linearizable, from values that passed
/// through it once.
#pragma once

#include "sim/checker/models/distinct_queue.hpp"
#include "sim/checker/models/model.hpp"

#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::checker {

/// Among the violations that one sentence can explain, blames the dequeue that returned first.
class queue_precheck {
 public:
  queue_precheck(const part& p, const value& initial, discipline d);
  [[nodiscard]] std::optional<counterexample> look();

 private:
  struct passage {
    const operation* in = nullptr;
    const operation* out = nullptr;
    bool once = true;  // enqueued at most once; otherwise nothing is concluded about order
  };

  void look_at(const operation& dequeue);
  void look_at_order();
  /// Returns the dequeues, each with a time: all values enqueued before that time must leave before
  /// it.
  [[nodiscard]] std::vector<std::pair<const operation*, std::size_t>> demands() const;
  /// Among the values enqueued earlier: the first that was never dequeued, and the one whose
  /// dequeue began last.
  struct earlier {
    const passage* stays = nullptr;
    const passage* last_out = nullptr;
    void add(const passage* way);
  };
  void look_at(const operation& dequeue, const earlier& before);
  template <class... Words>
  void blame(
      const operation& op, const std::vector<const operation*>& others, const Words&... words);

  const part& part_;
  bool fifo_;
  std::map<value, passage> passages_;
  std::size_t first_lost_ = operation::never;  // call of the first dequeue that never returned
  const operation* blamed_ = nullptr;
  std::optional<counterexample> found_;
};

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Proofs that a queue cannot have behaved like this, from values that went through it once.
#pragma once

#include "sim/checker/models/distinct_queue.hpp"
#include "sim/checker/models/model.hpp"

#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::checker {

/// Of what can be said in one sentence, the dequeue that returned first.
class queue_precheck {
 public:
  queue_precheck(const part& p, const value& initial, discipline d);
  [[nodiscard]] std::optional<counterexample> look();

 private:
  struct passage {
    const operation* in = nullptr;
    const operation* out = nullptr;
    bool once = true;  // in at most once; otherwise nothing is concluded about order
  };

  void look_at(const operation& dequeue);
  void look_at_order();
  /// Dequeues, each with the time since when what was in already had to leave before.
  [[nodiscard]] std::vector<std::pair<const operation*, std::size_t>> demands() const;
  /// Of what was in before: the first that nobody got, and whose removal began last.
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

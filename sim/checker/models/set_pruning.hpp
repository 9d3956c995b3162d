// SPDX-License-Identifier: Apache-2.0
/// \file What reads of a whole set say about its items: shortcuts for the set model.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <vector>

namespace atomix::checker {

/// Converts a set, list, vector or nil to a set. Returns nothing for other values.
[[nodiscard]] std::optional<value> as_set(const value& v);

/// Returns true for a result of a read that carries no information.
using says_nothing = std::function<bool(const value&)>;

/// Decides sets that only grow, each item added by one operation, as in Jepsen's tests of sets.
/// What the reads saw must grow, too: that puts all operations into layers of which each comes
/// before the next, and within a layer the order cannot be observed.
/// Cost: n log n, and the length of the reads.
class growing_set {
 public:
  growing_set(const part& p, const value& initial, says_nothing nothing)
      : part_(p), initial_(initial), nothing_(std::move(nothing)) {}

  /// Returns nothing if an item may be removed, or added twice.
  [[nodiscard]] std::optional<decision> decide() const;

 private:
  struct placed {
    std::size_t layer;
    std::size_t i;
  };
  struct seen_set {
    std::size_t i;
    value items;
  };

  // Maps each item to its add. Returns nothing if the set does not only grow.
  [[nodiscard]] std::optional<std::map<value, std::size_t>> adds() const;
  [[nodiscard]] std::vector<seen_set> reads() const;  // the smallest first
  [[nodiscard]] std::optional<counterexample> outside_chain(
      const std::vector<seen_set>& reads) const;
  [[nodiscard]] std::optional<counterexample> out_of_order(const std::vector<placed>& all) const;
  [[nodiscard]] std::vector<std::size_t> with_silent_reads(const std::vector<placed>& all) const;

  const part& part_;
  const value& initial_;
  says_nothing nothing_;
};

/// Prunes the search by what later reads require of the set.
class set_pruning {
 public:
  set_pruning() = default;
  set_pruning(const part& p, const says_nothing& nothing);

  /// Whether `state` is a dead end: a read called after `position` has an item that the state lacks
  /// and that no operation can add by then, or the other way round.
  [[nodiscard]] bool refutes(const value& state, std::size_t position) const;

 private:
  struct change {
    std::size_t call, ret;
  };
  struct item_fate {
    value item;
    std::vector<change> adds, removes;  // by call
  };
  struct later_read {
    std::size_t call, ret;
    std::vector<bool> has;  // by number of the item
  };

  [[nodiscard]] static bool possible(
      const std::vector<change>& changes, std::size_t position, std::size_t before);

  std::vector<item_fate> fates_;   // by item
  std::vector<later_read> reads_;  // by call
};

}  // namespace atomix::checker

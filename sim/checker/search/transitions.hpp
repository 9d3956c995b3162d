// SPDX-License-Identifier: Apache-2.0
/// \file Numbers the states of a model, and caches the transitions between them.
#pragma once

#include "sim/checker/models/model.hpp"

#include <absl/container/flat_hash_map.h>

#include <cstddef>
#include <cstdint>
#include <vector>

namespace atomix::checker {

using state_number = std::uint32_t;
using class_number = std::uint32_t;

/// Operations of a class are alike: the model cannot tell them apart.
class transitions {
 public:
  static constexpr state_number impossible = ~0U;

  transitions(model& m, const part& p);

  [[nodiscard]] std::size_t class_count() const { return representatives_.size(); }
  [[nodiscard]] class_number class_of(std::size_t i) const { return classes_[i]; }
  [[nodiscard]] state_number initial() const { return 0; }
  [[nodiscard]] const value& state(state_number s) const { return states_[s]; }
  /// Returns the state after an operation of the class, or `impossible`.
  [[nodiscard]] state_number step(state_number from, class_number c) {
    if (overwrites(c)) from = initial();
    std::uint32_t& known = slot(from, c);
    return known != not_tried ? known : try_step(from, c);
  }
  /// Whether `step` would succeed. It caches nothing: use it for pairs that are asked once.
  [[nodiscard]] bool is_possible(state_number from, class_number c) const {
    return model_.step(states_[from], part_.at(representatives_[c])).has_value();
  }
  /// The size of the cache, in the unit of `search_limits::steps`.
  [[nodiscard]] std::size_t size() const { return sparse_.size() + 10 * states_.size(); }
  /// See `model::overwrites`.
  [[nodiscard]] bool overwrites(class_number c) const { return overwrites_[c] != 0; }

 private:
  static constexpr std::uint32_t not_tried = ~0U - 1;
  // The most classes for a dense table; with more, most pairs never occur.
  static constexpr std::size_t dense_max = 64;

  std::uint32_t& slot(state_number from, class_number c) {
    if (dense_) return table_[from * representatives_.size() + c];
    return sparse_.try_emplace((std::uint64_t{from} << 32U) | c, not_tried).first->second;
  }
  state_number try_step(state_number from, class_number c);
  void join_endless_writes();
  state_number number(value state);
  [[nodiscard]] bool alike(const operation& a, const operation& b) const;
  [[nodiscard]] std::uint64_t hash(const operation& op) const;

  model& model_;
  const part& part_;
  std::vector<std::size_t> representatives_;  // by class
  std::vector<std::uint8_t> overwrites_;      // by class
  std::vector<class_number> classes_;
  std::vector<value> states_;
  absl::flat_hash_map<std::uint64_t, std::vector<state_number>> numbers_;  // by hash
  std::vector<std::uint32_t> table_;
  absl::flat_hash_map<std::uint64_t, std::uint32_t> sparse_;
  bool dense_ = true;
};

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Which operations that never return are worth trying, so that a search need not try all of
/// them at each step.
#pragma once

#include "sim/checker/search/timeline.hpp"
#include "sim/checker/search/transitions.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace atomix::checker {

/// Its lists are ascending positions in `timeline::endless`, and are made when first asked for.
/// A write is an operation that `model::overwrites`.
class endless_index {
 public:
  using positions = std::vector<std::uint32_t>;
  /// A list up to this length is short.
  static constexpr std::size_t few = 8;

  endless_index(transitions& t, const std::vector<endless_class>& endless);

  [[nodiscard]] bool has_writes() const { return !writes_.empty(); }
  /// The operations other than writes that are possible in `state`. If there are more than `few`,
  /// all operations other than writes.
  [[nodiscard]] const positions& possible_in(state_number state);
  /// The writes after which an operation of `kind` is possible.
  [[nodiscard]] const positions& writes_before(class_number kind);
  /// The writes after which one of `possible_in` can follow.
  [[nodiscard]] const positions& writes_before_endless();

 private:
  [[nodiscard]] state_number written_by(std::uint32_t write) const;

  transitions& transitions_;
  const std::vector<endless_class>& endless_;
  positions writes_;
  positions others_;
  std::map<state_number, positions> possible_in_;
  std::map<class_number, positions> writes_before_;
  std::optional<positions> writes_before_endless_;
};

}  // namespace atomix::checker

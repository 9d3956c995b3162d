// SPDX-License-Identifier: Apache-2.0
/// \file The terms of the entries in one node's log.
#pragma once

#include "raft/core/entry.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <vector>

namespace atomix::sim {

/// The term of an entry is none if it is not known, because a snapshot covers it.
class entry_terms {
 public:
  /// Forgets all entries. No entry before `first` will be set.
  void clear(index_t first) {
    skipped_ = std::max<std::uint64_t>(first.value(), 1) - 1;
    terms_.clear();
  }
  /// Makes this entry the last one.
  void set_last(const raft::entry_id& id) {
    if (id.index.value() <= skipped_) clear({});
    terms_.resize(static_cast<std::size_t>(id.index.value() - skipped_ - 1));
    terms_.push_back(id.term);
  }

  [[nodiscard]] raft::entry_id last() const {
    if (terms_.empty()) return {};
    return {terms_.back(), index_t{skipped_ + terms_.size()}};
  }
  [[nodiscard]] term_t at(index_t index) const {
    if (index.value() <= skipped_ || index > last().index) return {};
    return terms_[static_cast<std::size_t>(index.value() - skipped_ - 1)];
  }
  [[nodiscard]] std::size_t count_terms() const {
    std::vector<term_t> all = terms_;
    return static_cast<std::size_t>(std::unique(all.begin(), all.end()) - all.begin());
  }
  /// Returns the last index at which two logs agree. By log matching, all earlier ones do too.
  [[nodiscard]] index_t agreement_with(const entry_terms& other) const {
    std::uint64_t beyond = std::min(last().index, other.last().index).value() + 1;
    std::uint64_t agreed = std::min({skipped_, other.skipped_, beyond - 1});
    while (agreed + 1 < beyond) {
      const std::uint64_t middle = std::midpoint(agreed, beyond);
      (at(index_t{middle}) == other.at(index_t{middle}) ? agreed : beyond) = middle;
    }
    return index_t{agreed};
  }

 private:
  std::uint64_t skipped_ = 0;
  std::vector<term_t> terms_;  // by index - skipped_ - 1
};

}  // namespace atomix::sim

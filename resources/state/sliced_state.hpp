// SPDX-License-Identifier: Apache-2.0
/// \file A state as it was at one moment, encoded in slices: its large maps later, the rest at
/// once.
#pragma once

#include "resources/state/state.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources {

class sliced_state {
 public:
  sliced_state() = default;
  explicit sliced_state(std::string encoded) { pieces_.push_back(std::move(encoded)); }

  /// Captures the state that `show` walks. Returns nothing if more than `bytes_max` would have to
  /// be encoded at once, or if `show` returns false.
  [[nodiscard]] static std::optional<sliced_state> of(
      const std::function<bool(state_walk&)>& show, std::size_t bytes_max);

  /// Encodes about `budget` bytes more. Returns how much of the budget that took.
  /// Requires: it is not complete, and nothing else uses the state during the call.
  std::size_t encode_some(std::size_t budget);
  [[nodiscard]] bool is_complete() const { return next_ == deferred_.size(); }
  /// The number of bytes that `of` has encoded at once.
  [[nodiscard]] std::size_t first_bytes() const { return first_bytes_; }
  /// Returns the pieces that were encoded since the last call. All pieces of a complete state
  /// together equal the result of `saved`.
  [[nodiscard]] std::vector<std::string> take() { return std::exchange(pieces_, {}); }

 private:
  class first_walk;
  struct deferred {
    std::shared_ptr<frozen_entries> entries;
    std::string following;  // the bytes that follow, up to the next large map
  };

  std::vector<std::string> pieces_;
  std::vector<deferred> deferred_;
  std::size_t next_ = 0;  // the index in `deferred_`
  std::size_t first_bytes_ = 0;
};

}  // namespace atomix::resources

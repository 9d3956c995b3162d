// SPDX-License-Identifier: Apache-2.0
/// \file Bounds the total memory that connections use for incomplete frames.
#pragma once

#include "net/transport.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>

namespace atomix::net {

class unfinished_frames {
 public:
  explicit unfinished_frames(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// Records that `connection` now holds `bytes` of an incomplete frame; 0: none.
  /// `has_finished_one` says that it has completed a frame since the last call, so this frame
  /// counts as new.
  void note(connection_id connection, std::size_t bytes, bool has_finished_one);
  void forget(connection_id connection);
  /// If the limit is exceeded, returns the connection whose frame began first.
  [[nodiscard]] std::optional<connection_id> first_of_too_many() const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  struct part {
    std::uint64_t number = 0;  // in the order in which the frames began
    std::size_t bytes = 0;
  };

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;  // of all parts
  std::uint64_t last_number_ = 0;
  std::unordered_map<connection_id, part> parts_;
  std::map<std::uint64_t, connection_id> by_age_;
};

}  // namespace atomix::net

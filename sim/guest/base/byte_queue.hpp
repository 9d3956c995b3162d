// SPDX-License-Identifier: Apache-2.0
/// \file Bytes that are added at the end and taken from the front, each in constant time.
#pragma once

#include "sim/guest/base/call_error.hpp"

#include <string>
#include <string_view>
#include <utility>

namespace atomix::guest {

class byte_queue {
 public:
  [[nodiscard]] std::string_view view() const { return std::string_view{bytes_}.substr(dropped_); }
  [[nodiscard]] word size() const { return std::ssize(view()); }
  void append(std::string_view more) { bytes_ += more; }
  /// Requires: at most `size`.
  void drop(word count) {
    dropped_ += to_size(count);
    if (dropped_ > bytes_.size() / 2) bytes_.erase(0, std::exchange(dropped_, 0));
  }

 private:
  std::string bytes_;
  std::size_t dropped_ = 0;
};

}  // namespace atomix::guest

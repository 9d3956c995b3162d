// SPDX-License-Identifier: Apache-2.0
/// \file The messages that a socket has received, and that its owner has not read yet.
#pragma once

#include "sim/guest/sockets/socket_file.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace atomix::guest {

class inbox {
 public:
  [[nodiscard]] bool empty() const { return messages_.empty(); }
  [[nodiscard]] word bytes() const { return bytes_; }
  /// The memory that the messages take, which a buffer's size limits.
  [[nodiscard]] word cost() const { return bytes_ + std::ssize(messages_) * 256; }
  [[nodiscard]] word size_of_next() const {
    return empty() ? 0 : std::ssize(messages_.front().bytes);
  }

  void add(socket_message message) {
    bytes_ += std::ssize(message.bytes);
    messages_.push_back(std::move(message));
  }
  /// Requires: not empty.
  [[nodiscard]] socket_message take_message(bool peeks) {
    if (peeks) return messages_.front();
    bytes_ -= size_of_next();
    socket_message next = std::move(messages_.front());
    messages_.pop_front();
    return next;
  }
  /// Joins messages, up to `size` bytes or the first one with files.
  [[nodiscard]] socket_message take_bytes(word size, bool peeks) {
    socket_message joined;
    for (auto next = messages_.begin();
         next != messages_.end() && std::ssize(joined.bytes) < size && joined.with.files.empty();
         ++next) {
      const std::size_t count = std::min(next->bytes.size(), to_size(size) - joined.bytes.size());
      joined.bytes.append(next->bytes, 0, count);
      joined.with = peeks ? next->with : std::exchange(next->with, {next->with.other});
      if (!peeks) next->bytes.erase(0, count);
    }
    bytes_ -= peeks ? 0 : std::ssize(joined.bytes);
    while (!empty() && size_of_next() == 0)
      messages_.pop_front();
    return joined;
  }

 private:
  std::deque<socket_message> messages_;
  word bytes_ = 0;
};

}  // namespace atomix::guest

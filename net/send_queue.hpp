// SPDX-License-Identifier: Apache-2.0
/// \file The bytes that wait for a connection: its own, and some that it shares with others.
#pragma once

#include "raft/base/shared_bytes.hpp"

#include <algorithm>
#include <cstddef>
#include <list>
#include <string>
#include <utility>

namespace atomix::net {

class send_queue {
 public:
  void add(std::string bytes) {
    if (!shared_.empty()) return add(shared_bytes{std::move(bytes)});
    if (own_.empty()) return own_.swap(bytes);
    own_ += bytes;
  }
  void add(shared_bytes bytes) {
    if (bytes.empty()) return;
    shared_size_ += bytes.size();
    shared_.push_back(std::move(bytes));
  }

  /// Returns the first bytes, which the caller may consume. Shared bytes are copied here a little
  /// at a time.
  [[nodiscard]] std::string& front() {
    constexpr std::size_t copied_max = 32U << 10U;
    while (own_.size() < copied_max && !shared_.empty()) {
      shared_bytes& next = shared_.front();
      const std::size_t count = std::min(next.size(), copied_max - own_.size());
      own_.append(next.view().substr(0, count));
      shared_size_ -= count;
      next = next.slice(count, next.size() - count);
      if (next.empty()) shared_.pop_front();
    }
    return own_;
  }
  [[nodiscard]] std::size_t size() const { return own_.size() + shared_size_; }

 private:
  std::string own_;
  std::list<shared_bytes> shared_;  // sent after `own_`
  std::size_t shared_size_ = 0;
};

}  // namespace atomix::net

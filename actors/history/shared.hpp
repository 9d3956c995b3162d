// SPDX-License-Identifier: Apache-2.0
/// \file A copy-on-write pointer: copies only raise a reference count, and a value takes 16 bytes.
/// Internal: installed only because other headers need it.
#pragma once

#include <atomic>
#include <cstddef>
#include <utility>

namespace atomix::checker {

/// Shares one `T` among its copies. `own` copies the `T` first if it is shared.
template <class T>
class shared {
 public:
  explicit shared(T content) : held_(new counted{std::move(content)}) {}
  shared(const shared& other) noexcept : held_(other.held_) {
    // The count is atomic: several threads may check histories, and they share constants.
    if (held_ != nullptr) held_->owners.fetch_add(1, std::memory_order_relaxed);
  }
  shared(shared&& other) noexcept : held_(std::exchange(other.held_, nullptr)) {}
  shared& operator=(shared other) noexcept {
    std::swap(held_, other.held_);
    return *this;
  }
  ~shared() {
    if (held_ != nullptr && held_->owners.fetch_sub(1, std::memory_order_acq_rel) == 1)
      delete held_;
  }

  /// Requires: not moved from. The same holds for the other accessors.
  [[nodiscard]] const T& operator*() const { return held_->content; }
  [[nodiscard]] T& own() {
    if (held_->owners.load(std::memory_order_acquire) != 1) *this = shared{held_->content};
    return held_->content;
  }
  [[nodiscard]] bool is_same_as(const shared& other) const { return held_ == other.held_; }

  friend bool operator==(const shared& a, const shared& b) { return a.is_same_as(b) || *a == *b; }

 private:
  struct counted {
    T content;
    std::atomic<std::size_t> owners{1};
  };
  counted* held_;
};

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file The files of `eventfd` and `timerfd_create`: a number that a read takes.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

class counter_file : public open_file {
 public:
  counter_file(int flags, std::uint64_t count, bool is_semaphore)
      : open_file(flags | O_RDWR, "anon_inode:[eventfd]"),
        count_(count),
        is_semaphore_(is_semaphore) {}

  [[nodiscard]] int events() const override {
    return (count_ == 0 ? 0 : POLLIN) | (count_ == most ? 0 : POLLOUT);
  }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return edges_; }

  std::optional<std::string> read(word size) override {
    require(to_size(size) >= sizeof count_, EINVAL);
    if (count_ == 0) return std::nullopt;
    const std::uint64_t taken = is_semaphore_ ? 1 : count_;
    count_ -= taken;
    return std::string{bytes_of(taken)};
  }
  std::optional<word> write(std::string_view bytes) override {
    std::uint64_t more = 0;
    require(bytes.size() >= sizeof more, EINVAL);
    std::memcpy(&more, bytes.data(), sizeof more);
    require(more <= most, EINVAL);
    if (more > most - count_) return std::nullopt;
    add(more);
    return sizeof more;
  }

 protected:
  void add(std::uint64_t more) {
    count_ += more;
    ++edges_;
  }
  void clear() { count_ = 0; }

 private:
  static constexpr std::uint64_t most = ~std::uint64_t{1};

  std::uint64_t count_;
  std::uint64_t edges_ = 0;
  bool is_semaphore_;
};

class timer_file final : public counter_file {
 public:
  timer_file(int flags, guest_clock& clock, clockid_t which)
      : counter_file(flags, 0, false),
        timer_(clock.make_timer([this](std::uint64_t count) { add(count); })),
        clock_(which) {}

  [[nodiscard]] int events() const override { return counter_file::events() & POLLIN; }
  std::optional<word> write(std::string_view /*bytes*/) override { throw call_error{EINVAL}; }

  [[nodiscard]] clockid_t clock() const { return clock_; }
  [[nodiscard]] timer& setting() { return *timer_; }
  using counter_file::clear;

 private:
  std::shared_ptr<timer> timer_;
  clockid_t clock_;
};

}  // namespace atomix::guest

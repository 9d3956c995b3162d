// SPDX-License-Identifier: Apache-2.0
/// \file Prints the progress of long work to the standard error, every ten seconds.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string_view>

namespace atomix::testing {

/// A timer signals the thread that constructs this, so lines also come while a run hangs. It starts
/// no thread, and a forked child does not inherit it.
class progress_watch {
 public:
  explicit progress_watch(std::string_view first_line);
  progress_watch(const progress_watch&) = delete;
  progress_watch& operator=(const progress_watch&) = delete;
  ~progress_watch();

  /// Sets what the newest watch of this thread prints next. Without a watch it does nothing.
  static void note(std::string_view line);

 private:
  using page = std::array<char, 240>;

  static void on_tick(int signal);
  void print();

  std::array<page, 2> pages_{};  // two pages, because the signal may interrupt a write to one
  std::atomic<const page*> shown_ = pages_.data();
  std::uint64_t seconds_ = 0;
  std::optional<timer_t> timer_;  // absent if the system has no timer left
  progress_watch* outer_;
};

}  // namespace atomix::testing

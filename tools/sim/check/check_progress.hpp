// SPDX-License-Identifier: Apache-2.0
/// \file Says on standard error, every ten seconds, what a long check is doing.
#pragma once

#include <absl/synchronization/notification.h>

#include <atomic>
#include <cstddef>
#include <string>
#include <thread>

namespace atomix::tools {

/// Has a thread of its own, so it also reports while the check waits for its input.
class check_progress {
 public:
  /// `name` is that of the history.
  explicit check_progress(std::string name);
  check_progress(const check_progress&) = delete;
  check_progress& operator=(const check_progress&) = delete;
  ~check_progress();

  /// No bytes mean that the input has ended.
  void note_read(std::size_t bytes) {
    read_ += bytes;
    is_reading_ = bytes != 0;
  }

 private:
  void report_until_end() const;

  const std::string name_;
  std::atomic<std::size_t> read_ = 0;
  std::atomic<bool> is_reading_ = true;
  absl::Notification end_;
  std::jthread reporter_;  // last, because it uses the others
};

}  // namespace atomix::tools

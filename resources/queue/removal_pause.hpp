// SPDX-License-Identifier: Apache-2.0
/// \file Slows down a consumer that meets an element which it cannot decode again and again. Each
/// attempt costs the cluster two or three log entries.
#pragma once

#include "resources/handle/invoker.hpp"

#include <functional>
#include <mutex>
#include <string>
#include <vector>

namespace atomix::resources::queue {

/// A short time in which one session's calls that remove elements of one queue wait. A timer of the
/// session owns it, so it also ends with the session. Thread-safe.
class removal_pause {
 public:
  /// Does nothing in a session whose time does not pass by itself.
  static void begin(invoker& session, const std::string& queue);
  /// Calls `send` at once, or at the end of the pause.
  static void after(invoker& session, const std::string& queue, std::function<void()> send);

  removal_pause() = default;
  removal_pause(const removal_pause&) = delete;
  removal_pause& operator=(const removal_pause&) = delete;
  ~removal_pause();

 private:
  std::mutex mutex_;  // guards what is below
  std::vector<std::function<void()>> waiting_;
};

}  // namespace atomix::resources::queue

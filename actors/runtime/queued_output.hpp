// SPDX-License-Identifier: Apache-2.0
/// \file Internal. Writes a log to a descriptor whose reader may be slow, or may never read.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>

namespace atomix::actors {

/// A thread of its own writes the text. Up to 1 MiB waits for it; beyond that the oldest lines are
/// dropped, and a line in their place says how many. Thread-safe.
class queued_output {
 public:
  /// Turns the sentence about dropped lines into a whole line of the log.
  using warning_format = std::function<std::string(const std::string& sentence)>;

  /// `format` is called on the writing thread, which may outlive this object.
  queued_output(int descriptor, warning_format format);
  queued_output(const queued_output&) = delete;
  queued_output& operator=(const queued_output&) = delete;
  /// Drains the queue.
  ~queued_output();

  /// While the reader keeps up, this returns when the text is written, so that a process that is
  /// killed loses nothing. Cost: all callers together wait about 50 ms a second at most.
  void write(std::string text);
  /// Waits until all text is written, or the reader has taken nothing for two seconds.
  /// Async-signal-safe.
  void drain() const;

 private:
  class queue;

  std::shared_ptr<queue> queue_;
  std::thread thread_;  // not joinable if no thread could be started: then callers write
};

}  // namespace atomix::actors

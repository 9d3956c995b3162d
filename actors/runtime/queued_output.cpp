// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/queued_output.hpp"

#include "raft/base/threads.hpp"

#include <absl/strings/str_cat.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <climits>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string_view>
#include <utility>

namespace atomix::actors {

class queued_output::queue {
 public:
  queue(int descriptor, warning_format format)
      : descriptor_(descriptor), format_(std::move(format)) {}

  void add(std::string text) {
    constexpr std::size_t bytes_max = 1U << 20U;
    std::unique_lock lock{mutex_};
    // The newest lines stay, because they say why a process ends.
    if (bytes_ + text.size() > bytes_max) drop_down_to(bytes_max / 2);
    bytes_ += text.size();
    waiting_.push_back(std::move(text));
    has_work_ = true;
    changed_.notify_all();
    await_writer(lock);
  }

  void write_until_closed() {
    std::unique_lock lock{mutex_};
    while (true) {
      changed_.wait(lock, [this] { return !waiting_.empty() || is_closed_; });
      if (waiting_.empty()) return;
      const std::string text = take_oldest();
      const std::uint64_t dropped = std::exchange(dropped_, 0);
      lock.unlock();
      const std::uint64_t lost = write_after_gap(dropped, text);
      lock.lock();
      dropped_ += lost;
      if (!waiting_.empty()) continue;
      has_work_ = is_behind_ = false;
      changed_.notify_all();
    }
  }

  // Returns false if the descriptor fails, as on a full disk.
  bool write_now(std::string_view text) {
    while (!text.empty()) {
      const ssize_t size =
          ::write(descriptor_, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
      if (size > 0) {
        text.remove_prefix(static_cast<std::size_t>(size));
        ++writes_;
      } else if (size < 0 && errno == EAGAIN) {  // another process has made it non-blocking
        pollfd wanted{descriptor_, POLLOUT, 0};
        ::poll(&wanted, 1, -1);
      } else if (size == 0 || errno != EINTR) {
        return false;
      }
    }
    return true;
  }

  // Polls, because a signal handler may take no lock. Returns false if the reader is stuck.
  [[nodiscard]] bool drain() const {
    constexpr int step_ms = 5;
    constexpr int timeout_ms = 2'000;
    std::uint64_t seen = writes_;
    for (int idle_ms = 0; has_work_; idle_ms += step_ms) {
      if (const std::uint64_t now = writes_; std::exchange(seen, now) != now) idle_ms = 0;
      if (idle_ms >= timeout_ms) return false;
      ::poll(nullptr, 0, step_ms);
    }
    return true;
  }

  void close() {
    const std::lock_guard lock{mutex_};
    is_closed_ = true;
    changed_.notify_all();
  }

 private:
  using clock = std::chrono::steady_clock;

  static std::uint64_t lines_in(const std::string& text) {
    return static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
  }

  std::string take_oldest() {
    std::string text = std::move(waiting_.front());
    waiting_.pop_front();
    bytes_ -= text.size();
    return text;
  }

  void drop_down_to(std::size_t bytes) {
    while (bytes_ > bytes)
      dropped_ += lines_in(take_oldest());
  }

  void await_writer(std::unique_lock<std::mutex>& lock) {
    const clock::time_point start = clock::now();
    if (start >= period_end_) {
      period_end_ = start + std::chrono::seconds{1};
      timeout_ = std::chrono::milliseconds{50};
    }
    if (is_behind_ || timeout_ <= clock::duration::zero()) return;
    is_behind_ = !changed_.wait_until(lock, start + timeout_, [this] { return !has_work_; });
    timeout_ -= clock::now() - start;
  }

  // Returns how many lines are lost, and not yet reported.
  std::uint64_t write_after_gap(std::uint64_t dropped, const std::string& text) {
    constexpr const char* reason = " of this log: standard error was blocked, or has failed.";
    if (dropped > 0
        && !write_now(
            format_(absl::StrCat("dropped ", dropped, dropped == 1 ? " line" : " lines", reason))))
      return dropped + lines_in(text);
    return write_now(text) ? 0 : lines_in(text);
  }

  const int descriptor_;
  const warning_format format_;
  std::atomic<std::uint64_t> writes_{0};
  std::atomic<bool> has_work_{false};  // text waits, or is being written
  std::mutex mutex_;                   // guards all fields below, and changes of `has_work_`
  std::condition_variable changed_;
  std::deque<std::string> waiting_;
  std::size_t bytes_ = 0;
  std::uint64_t dropped_ = 0;
  clock::time_point period_end_;
  clock::duration timeout_{0};  // how long callers may still wait in this period
  bool is_behind_ = false;      // a caller has waited in vain, and the queue was not empty since
  bool is_closed_ = false;
};

queued_output::queued_output(int descriptor, warning_format format)
    : queue_(std::make_shared<queue>(descriptor, std::move(format))),
      thread_(start_thread([all = queue_] { all->write_until_closed(); }).value_or(std::thread{})) {
}

queued_output::~queued_output() {  // NOLINT(bugprone-exception-escape): it ends the process
  if (!thread_.joinable()) return;
  queue_->close();
  queue_->drain() ? thread_.join() : thread_.detach();
}

void queued_output::write(std::string text) {
  if (thread_.joinable()) return queue_->add(std::move(text));
  queue_->write_now(text);
}

void queued_output::drain() const {
  static_cast<void>(queue_->drain());
}

}  // namespace atomix::actors

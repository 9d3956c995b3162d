// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/child_pool.hpp"

#include "sim/run/forking.hpp"
#include "sim/run/interruption.hpp"
#include "sim/testing/accidents/run_watch.hpp"
#include "sim/testing/accidents/seed_note.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <shared_mutex>
#include <system_error>
#include <vector>

namespace atomix::testing {
namespace {

/// Enough for the report of a sanitizer.
constexpr std::size_t errors_size_max = 131'072;

std::shared_mutex fork_turns;
thread_local std::size_t turns_of_this_thread = 0;

absl::Status cannot_start_child() {
  return absl::ResourceExhaustedError(
      "cannot start a child process: " + std::generic_category().message(errno)
      + ". With ATOMIX_JOBS=0 all runs stay in this process");
}

}  // namespace

/// A pipe from a child to its parent.
class child_pipe {
 public:
  child_pipe() = default;
  child_pipe(const child_pipe&) = delete;
  child_pipe& operator=(const child_pipe&) = delete;
  ~child_pipe() {
    close(ends_[0]);
    close(ends_[1]);
  }

  [[nodiscard]] bool open() { return ::pipe2(ends_.data(), O_CLOEXEC) == 0; }
  void enter_parent() { close(ends_[1]); }
  [[nodiscard]] int writing_end() const { return ends_[1]; }
  /// Returns a negative number after the end of the data, so that `poll` skips it.
  [[nodiscard]] int reading_end() const { return ends_[0]; }

  /// Requires: the pipe is readable.
  [[nodiscard]] std::string read() {
    std::array<char, 16'384> bytes{};
    const ssize_t size = TEMP_FAILURE_RETRY(::read(ends_[0], bytes.data(), bytes.size()));
    if (size > 0) return {bytes.data(), static_cast<std::size_t>(size)};
    close(ends_[0]);
    return {};
  }
  [[nodiscard]] bool write(std::string_view text) const {
    while (!text.empty()) {
      const ssize_t written = TEMP_FAILURE_RETRY(::write(ends_[1], text.data(), text.size()));
      if (written <= 0) return false;
      text.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
  }

 private:
  static void close(int& end) {
    if (end >= 0) ::close(std::exchange(end, -1));
  }

  std::array<int, 2> ends_{-1, -1};
};

fork_turn::fork_turn(bool forks) : forks_(forks) {
  if (turns_of_this_thread++ == 0) forks_ ? fork_turns.lock() : fork_turns.lock_shared();
}

fork_turn::~fork_turn() {
  if (--turns_of_this_thread == 0) forks_ ? fork_turns.unlock() : fork_turns.unlock_shared();
}

class child_pool::child {
 public:
  child() = default;
  child(const child&) = delete;
  child& operator=(const child&) = delete;
  ~child() {
    if (process_ > 0) {
      ::kill(process_, SIGKILL);
      reap();
    }
  }

  [[nodiscard]] absl::Status start(const child_work& work) {
    is_quiet_ = work.is_quiet;
    shared_ = sim::make_shared_page<shared_state>();
    if (!shared_ || !answer_pipe_.open() || !error_pipe_.open()) return cannot_start_child();
    process_ = sim::fork_child();
    if (process_ < 0) return cannot_start_child();
    if (process_ == 0) live(work);
    answer_pipe_.enter_parent();
    error_pipe_.enter_parent();
    return absl::OkStatus();
  }

  /// Adds the two pipes to `all`. `read` later takes these two entries.
  void ask(std::vector<pollfd>& all) const {
    all.push_back({answer_pipe_.reading_end(), POLLIN, 0});
    all.push_back({error_pipe_.reading_end(), POLLIN, 0});
  }
  void read(const pollfd* asked) {
    if (asked[0].revents != 0) answer_ += answer_pipe_.read();
    if (asked[1].revents == 0) return;
    const std::string more = error_pipe_.read();
    if (!is_quiet_) print_at_once(more);
    errors_ += more;
    errors_.erase(0, errors_.size() - std::min(errors_.size(), errors_size_max));
  }
  [[nodiscard]] bool has_ended() const {
    return answer_pipe_.reading_end() < 0 && error_pipe_.reading_end() < 0;
  }
  [[nodiscard]] child_end take_end() {
    const int status = reap();
    child_end end{std::nullopt, shared_->seen, status, std::move(errors_)};
    if (shared_->has_answered) end.answer = std::move(answer_);
    return end;
  }

 private:
  struct shared_state {
    accident seen;
    bool has_answered = false;
  };

  [[noreturn]] void live(const child_work& work) {
    ::dup2(error_pipe_.writing_end(), STDERR_FILENO);
    std::optional<run_watch> watch;
    try {
      watch.emplace(work.hang_limit, shared_->seen);
      const std::string answer = work.answer();
      std::fflush(nullptr);
      shared_->has_answered = answer_pipe_.write(answer);
    } catch (...) {
      std::terminate();  // the forked child must not continue with the tests
    }
    ::_exit(0);
  }

  int reap() {
    int status = 0;
    TEMP_FAILURE_RETRY(::waitpid(process_, &status, 0));
    process_ = -1;
    return status;
  }

  pid_t process_ = -1;
  bool is_quiet_ = false;
  sim::shared_page<shared_state> shared_;
  child_pipe answer_pipe_;
  child_pipe error_pipe_;
  std::string answer_;
  std::string errors_;
};

child_pool::child_pool() = default;
child_pool::~child_pool() = default;

void child_pool::end_all() {
  children_.clear();
}

absl::Status child_pool::start(std::size_t number, const child_work& work) {
  auto made = std::make_unique<child>();
  absl::Status started = made->start(work);
  if (started.ok()) children_[number] = std::move(made);
  return started;
}

std::optional<std::pair<std::size_t, child_end>> child_pool::wait(
    const std::function<bool()>& gives_up) {
  constexpr int asking_interval_ms = 200;
  const auto has_ended = [](const auto& each) {
    return each.second->has_ended();
  };
  while (std::ranges::none_of(children_, has_ended)) {
    if (sim::is_interrupted() || (gives_up && gives_up())) return std::nullopt;
    std::vector<pollfd> asked;
    for (const auto& [number, each] : children_)
      each->ask(asked);
    if (::poll(asked.data(), asked.size(), asking_interval_ms) <= 0) continue;
    const pollfd* next = asked.data();
    for (const auto& [number, each] : children_)
      each->read(std::exchange(next, next + 2));
  }
  const auto ended = children_.extract(std::ranges::find_if(children_, has_ended));
  return std::pair{ended.key(), ended.mapped()->take_end()};
}

absl::StatusOr<child_end> run_in_child(const child_work& work) {
  child_pool one;
  if (absl::Status started = one.start(0, work); !started.ok()) return started;
  auto ended = one.wait();
  if (!ended) return absl::CancelledError("none: it was interrupted");
  return std::move(ended->second);
}

}  // namespace atomix::testing

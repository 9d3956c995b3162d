// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/job_front.hpp"

#include "command_line/output.hpp"

#include <gtest/gtest.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <csignal>

namespace atomix::tools {
namespace {

using std::chrono::milliseconds;

const std::vector<std::string> endless{"sh", "-c", "sleep 600 & wait"};

/// A file that all processes started meanwhile have open, unless they close it.
class open_file_of_children {
 public:
  open_file_of_children() { EXPECT_EQ(::pipe(ends_.data()), 0); }
  ~open_file_of_children() { ::close(ends_[0]); }
  /// Whether all of them have ended, or do so within `timeout`. Once only.
  bool is_closed(milliseconds timeout = {}) {
    ::close(ends_[1]);
    pollfd end{ends_[0], POLLIN, 0};
    return ::poll(&end, 1, static_cast<int>(timeout.count())) == 1;
  }

 private:
  std::array<int, 2> ends_{};
};

TEST(job_front, returns_the_result_of_the_keeper) {
  EXPECT_EQ(run_with_keeper({"true"}, milliseconds{60'000}, [](const auto&) { return 42; }), 42);
}

// The keeper has not told the front that the command begins: the command's process says so itself.
TEST(job_front, kills_the_command_of_a_keeper_that_is_stopped_at_once) {
  open_file_of_children file;
  const int code = run_with_keeper(endless, milliseconds{100}, [](const keeper_parts& parts) {
    parts.command.begin("A", "1");
    return ::raise(SIGSTOP);
  });
  EXPECT_EQ(code, exit_lock_lost);
  EXPECT_TRUE(file.is_closed());
}

TEST(job_front, kills_the_command_of_a_keeper_that_is_killed) {
  open_file_of_children file;
  const int code = run_with_keeper(endless, milliseconds{60'000}, [](const keeper_parts& parts) {
    parts.command.begin("A", "1");
    EXPECT_EQ(parts.command.start_error(), 0);
    return ::raise(SIGKILL);
  });
  EXPECT_EQ(code, exit_lock_lost);
  EXPECT_TRUE(file.is_closed());
}

TEST(job_front, fails_if_the_keeper_is_killed_before_the_command_begins) {
  const auto killed = [](const auto&) {
    return ::raise(SIGKILL);
  };
  EXPECT_EQ(run_with_keeper({"true"}, milliseconds{60'000}, killed), exit_failed);
}

TEST(job_front, a_command_that_is_not_wanted_does_not_begin) {
  open_file_of_children file;
  const std::vector<std::string> command{"sh", "-c", "exit 9"};
  const int code = run_with_keeper(command, milliseconds{60'000}, [](const auto&) { return 3; });
  EXPECT_EQ(code, 3);
  EXPECT_TRUE(file.is_closed(milliseconds{10'000}));
}

}  // namespace
}  // namespace atomix::tools

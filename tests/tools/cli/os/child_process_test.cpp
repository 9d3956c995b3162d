// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/os/child_process.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>
#include <fstream>
#include <string>
#include <thread>

namespace atomix::tools {
namespace {

// The line of /proc for the calling thread.
std::string own_signal_mask() {
  std::ifstream status{"/proc/thread-self/status"};
  std::string line;
  while (std::getline(status, line) && !line.starts_with("SigBlk:")) {
  }
  return line;
}

const std::string mask_at_start = own_signal_mask();

// Threads of the client library are such threads.
TEST(child_process, gets_the_first_signal_mask_from_a_thread_that_blocks_all_signals) {
  ASSERT_FALSE(mask_at_start.empty());
  std::thread{[] {
    sigset_t all;
    sigfillset(&all);
    ASSERT_EQ(pthread_sigmask(SIG_BLOCK, &all, nullptr), 0);
    ASSERT_NE(own_signal_mask(), mask_at_start);
    child_setup setup;
    setup.command = {"grep", "-qx", mask_at_start, "/proc/self/status"};
    const absl::StatusOr<pid_t> child = start_child(setup);
    ASSERT_TRUE(child.ok()) << child.status();
    int status = 0;
    ASSERT_EQ(::waitpid(*child, &status, 0), *child);
    EXPECT_EQ(exit_code_of(status), 0);
  }}.join();
}

}  // namespace
}  // namespace atomix::tools

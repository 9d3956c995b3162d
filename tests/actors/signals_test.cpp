// SPDX-License-Identifier: Apache-2.0
// Which signals a callback blocks, and so passes on to the processes that it starts.
#include "raft/base/signals.hpp"

#include "actors/run.hpp"

#include "resources/election/election.hpp"
#include "resources/tasks/tasks.hpp"

#include <absl/cleanup/cleanup.h>
#include <pthread.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "tests/actors/running_cluster.hpp"

namespace atomix::signals_test {
namespace {

sigset_t only(int signal) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  return set;
}

class blocking {
 public:
  explicit blocking(int signal) : set_(only(signal)) { pthread_sigmask(SIG_BLOCK, &set_, nullptr); }
  blocking(const blocking&) = delete;
  blocking& operator=(const blocking&) = delete;
  ~blocking() { pthread_sigmask(SIG_UNBLOCK, &set_, nullptr); }

 private:
  sigset_t set_;
};

/// Which of SIGTERM and SIGUSR1 this thread blocks.
std::string blocked_here() {
  sigset_t set;
  pthread_sigmask(SIG_BLOCK, nullptr, &set);
  return absl::StrCat(
      sigismember(&set, SIGTERM) == 1 ? "TERM" : "", sigismember(&set, SIGUSR1) == 1 ? "USR1" : "");
}

bool other_threads_block(int signal) {
  for (const auto& thread : std::filesystem::directory_iterator{"/proc/self/task"}) {
    if (thread.path().filename() == std::to_string(gettid())) continue;
    std::ifstream status{thread.path() / "status"};
    for (std::string line; std::getline(status, line);) {
      if (line.starts_with("SigBlk:")
          && ((std::stoull(line.substr(7), nullptr, 16) >> (signal - 1)) & 1U) == 0)
        return false;
    }
  }
  return true;
}

struct signals : testing::TestWithParam<bool> {
  client connect() {
    client_options options = cluster.how_to_connect();
    options.callback_threads = GetParam();
    return running_cluster::connect(options);
  }
  auto noting(const std::string& kind) {
    return [this, kind](const auto&...) {
      seen.add(kind + " " + blocked_here());
    };
  }

  log_of<std::string> seen;
  started_cluster cluster{1};
  client mine = connect();
};

TEST_P(signals, each_kind_of_callback_has_the_mask_of_its_registration) {
  const auto leaders = mine.get<election>("leaders");
  const auto jobs = mine.get<tasks<>>("jobs");
  const auto count = mine.get<counter>("count");
  const auto plain = count.on_change(noting("plain"));
  std::optional<blocking> usr1{SIGUSR1};
  const auto changes = count.on_change(noting("listener"));
  const auto losses = leaders.on_lost(noting("loss"));
  const auto worker = jobs.work([this](const auto&) {
    noting("task")();
    return absl::OkStatus();
  });
  const promise<void> later{mine.session()->callbacks()};
  later.get_future().then(noting("continuation"));
  const auto candidacy = leaders.run("me", noting("elected"));
  usr1.reset();
  later.get_future().then(noting("second continuation"));

  ASSERT_TRUE(seen.await("elected USR1"));
  ASSERT_TRUE(await(jobs.submit("job")).ok());
  on_thread_of(mine, [&] { later.set(absl::OkStatus()); });
  ASSERT_TRUE(await(count.increment_and_get()).ok());
  ASSERT_TRUE(await(cluster.connect().get<election>("leaders").force_destroy()).ok());
  for (const char* each :
       {"plain ",
        "listener USR1",
        "loss USR1",
        "task USR1",
        "continuation USR1",
        "second continuation "})
    EXPECT_TRUE(seen.await(each)) << each;
  EXPECT_TRUE(wait_until([] { return other_threads_block(SIGTERM); })) << "while they wait";
}

TEST_P(signals, a_callback_leaves_a_pending_signal_to_sigwait) {
  const auto count = mine.get<counter>("count");
  const auto changes = count.on_change(noting("listener"));
  ASSERT_TRUE(await(changes.ready()).ok());
  const blocking term{SIGTERM};
  kill(getpid(), SIGTERM);
  ASSERT_TRUE(await(count.increment_and_get()).ok());
  EXPECT_TRUE(seen.await("listener TERM"));
  int got = 0;
  const sigset_t wanted = only(SIGTERM);
  sigwait(&wanted, &got);
  EXPECT_EQ(got, SIGTERM);
}

TEST_P(signals, the_switch_blocks_all_in_callbacks_that_are_registered_already) {
  const auto count = mine.get<counter>("count");
  const auto changes = count.on_change(noting("listener"));
  block_signals_in_callbacks(true);
  const absl::Cleanup restore = [] {
    block_signals_in_callbacks(false);
  };
  ASSERT_TRUE(await(count.increment_and_get()).ok());
  EXPECT_TRUE(seen.await("listener TERMUSR1"));
}

INSTANTIATE_TEST_SUITE_P(callback_threads, signals, testing::Bool());

task<absl::Status> report_mask(context& c) {
  co_await c.sleep(milliseconds{1});
  c.log(blocked_here());
  const auto on_helper_thread = [](raft::file_system&) {
    return blocked_here() == "USR1" ? absl::OkStatus() : absl::InternalError(blocked_here());
  };
  co_return co_await c.with_files(on_helper_thread);
}

TEST(signals_of_a_program, are_those_of_the_caller_of_run) {
  const temporary_directory directory;
  log_of<std::string> lines;
  const blocking usr1{SIGUSR1};
  run_options options;
  options.without_cluster = true;
  options.directory = directory / "files";
  options.log = [&lines](std::string_view line) {
    lines.add(std::string{line});
  };
  EXPECT_EQ(run(options, report_mask), absl::OkStatus());
  EXPECT_EQ(lines.all(), std::vector<std::string>{"USR1"});
}

}  // namespace
}  // namespace atomix::signals_test

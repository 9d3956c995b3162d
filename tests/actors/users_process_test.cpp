// SPDX-License-Identifier: Apache-2.0
// The process is the user's: it forks, waits for signals, and runs out of threads or descriptors.
#include "actors/admin/server_requests.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>

#include "tests/actors/running_cluster.hpp"

namespace atomix::users_process_test {
namespace {

#ifdef ATOMIX_SANITIZED
// The sanitizers fail on a thread after `fork`, on a huge stack, and without a spare descriptor.
constexpr bool is_sanitized = true;
#else
constexpr bool is_sanitized = false;
#endif

/// `check` runs in a child, and returns what is wrong there.
std::string faults_in_child(const std::function<std::string()>& check) {
  const temporary_directory directory;
  const pid_t child = fork();
  if (child == 0) {
    alarm(20);
    std::ofstream faults{directory / "faults"};
    faults << check() << std::flush;
    _exit(0);
  }
  int how = 0;
  if (waitpid(child, &how, 0) != child || how != 0) return absl::StrCat("wait status ", how);
  std::ifstream faults{directory / "faults"};
  return {std::istreambuf_iterator<char>{faults}, {}};
}

bool names_fork(const absl::Status& error) {
  return absl::IsFailedPrecondition(error) && error.message().find("fork") != std::string::npos;
}

/// The sockets, and the files of a data directory.
int count_library_descriptors() {
  int count = 0;
  for (const auto& each : std::filesystem::directory_iterator{"/proc/self/fd"}) {
    std::error_code closed;
    const std::string target = std::filesystem::read_symlink(each, closed);
    const bool is_ours = target.starts_with("socket:") || target.contains("/n1/");
    count += is_ours ? 1 : 0;
  }
  return count;
}

class without_threads {
 public:
  without_threads() { set_stack_size(std::size_t{1} << 47U); }
  without_threads(const without_threads&) = delete;
  without_threads& operator=(const without_threads&) = delete;
  ~without_threads() { set_stack_size(std::size_t{8} << 20U); }

 private:
  static void set_stack_size(std::size_t bytes) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, bytes);
    pthread_setattr_default_np(&attributes);
    pthread_attr_destroy(&attributes);
  }
};

struct users_process : testing::Test {
  const int foreign_descriptors = count_library_descriptors();
  started_cluster cluster{1};
  std::optional<client> mine = cluster.connect();
};

// NOLINTBEGIN(bugprone-unchecked-optional-access): `mine` is there until a child destroys it

TEST_F(users_process, has_a_forked_child_hold_nothing_and_fail_all_calls) {
  auto held = *mine->get<lock>("lock").hold();
  const client rival = cluster.connect();
  const future<lock_grant> waiting = rival.get<lock>("lock").acquire();
  const auto check = [&] {
    std::string faults;
    if (held.is_held() || mine->state() != session_state::closed) faults += "believes; ";
    if (!names_fork(waiting.get().status())) faults += "an earlier call; ";
    if (certainty_of(waiting.get().status()) != certainty::unknown) faults += "its certainty; ";
    if (!names_fork(mine->get<counter>("count").get().get().status())) faults += "a new call; ";
    if (!names_fork(mine->another().status())) faults += "another; ";
    if (!names_fork(cluster.at(0).exists("lock").get().status())) faults += "the replica; ";
    if (!names_fork(cluster.at(0).wait())) faults += "its wait; ";
    if (count_library_descriptors() != foreign_descriptors) faults += "descriptors; ";
    return faults;
  };
  EXPECT_EQ(faults_in_child(check), "");
}

TEST_F(users_process, is_not_disturbed_by_the_destructors_of_a_child) {
  auto held = *mine->get<lock>("lock").hold();
  subscription changes = mine->get<counter>("count").on_change([](const counter_change&) {});
  log_of<session_state> states;
  const auto other = *mine->another();
  other.on_state_change([&states](session_state now) { states.add(now); });
  const auto destroy_all = [&] {
    held.release();
    changes.cancel();
    mine.reset();
    cluster.stop(0);
    return "";
  };
  EXPECT_EQ(faults_in_child(destroy_all), "");
  EXPECT_TRUE(await(other.get<lock>("lock").check(held.token())).value_or(false));
  EXPECT_TRUE(held.is_held());
  EXPECT_EQ(states.all(), std::vector{session_state::connected});
}

TEST_F(users_process, connects_again_in_a_child) {
  if (is_sanitized) GTEST_SKIP();
  const auto connect_and_count = [&] {
    const auto own = client::connect(absl::StrCat("localhost:", cluster.port(0)));
    if (!own.ok()) return own.status().ToString();
    return std::string{own->get<counter>("count").increment_and_get().get().status().message()};
  };
  EXPECT_EQ(faults_in_child(connect_and_count), "");
  EXPECT_EQ(await(mine->get<counter>("count").get()).value_or(0), 1);
}

TEST_F(users_process, gets_a_signal_that_it_blocks_after_connecting) {
  on_thread_of(*mine, [] {});  // starts the thread of callbacks
  sigset_t wanted;
  sigemptyset(&wanted);
  sigaddset(&wanted, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &wanted, nullptr);
  on_thread_of(*mine, [] {});  // the first callback has the earlier mask until it has ended
  kill(getpid(), SIGTERM);
  EXPECT_TRUE(await(mine->get<counter>("count").increment_and_get()).ok());
  int got = 0;
  sigwait(&wanted, &got);
  pthread_sigmask(SIG_UNBLOCK, &wanted, nullptr);
  EXPECT_EQ(got, SIGTERM);
}

TEST_F(users_process, gives_the_child_of_a_callback_its_own_signal_mask) {
  const auto check_mask = [] {
    sigset_t blocked;
    pthread_sigmask(SIG_BLOCK, nullptr, &blocked);
    return sigismember(&blocked, SIGTERM) == 1 ? "SIGTERM is blocked" : "";
  };
  on_thread_of(*mine, [&] { EXPECT_EQ(faults_in_child(check_mask), ""); });
}

TEST_F(users_process, ends_the_session_of_a_client_that_it_assigns_to) {
  ASSERT_TRUE(await(mine->get<lock>("lock").acquire()).ok());
  client next = cluster.connect();
  *mine = std::move(next);
  EXPECT_TRUE(await(mine->get<lock>("lock").acquire()).ok());
  // NOLINTNEXTLINE(bugprone-use-after-move,clang-analyzer-cplusplus.Move): earlier programs do this
  EXPECT_EQ(next.state(), session_state::closed);
}

TEST_F(users_process, stops_the_member_of_a_replica_that_it_assigns_to) {
  started_cluster other{1};
  cluster.at(0) = std::move(other.at(0));
  EXPECT_TRUE(replica::start(cluster.options(0)).ok()) << "its port and directory are free";
  std::swap(cluster.at(0), other.at(0));  // a member must not outlive the log of its cluster
}

TEST_F(users_process, gets_its_callbacks_after_a_moment_without_threads) {
  if (is_sanitized) GTEST_SKIP();
  log_of<std::string> told;
  const client other = cluster.connect();
  const client holder = cluster.connect();
  auto held = *holder.get<lock>("lock").hold();
  held.on_lost([&] { told.add("lost"); });
  subscription changes;
  {
    const without_threads shortage;
    // Any earlier, the answer to this call might start the thread for callbacks.
    changes =
        holder.get<counter>("count").on_change([&](const counter_change&) { told.add("changed"); });
    ASSERT_TRUE(await(changes.ready()).ok());
    ASSERT_TRUE(await(other.get<counter>("count").increment_and_get()).ok());
    ASSERT_TRUE(await(other.get<lock>("lock").force_destroy()).ok());
    EXPECT_TRUE(wait_until([&] { return !held.is_held(); }));
    EXPECT_TRUE(absl::IsResourceExhausted(client::connect(cluster.how_to_connect()).status()));
    EXPECT_TRUE(told.all().empty());
  }
  EXPECT_TRUE(told.await("lost") && told.await("changed"));
}

TEST_F(users_process, gets_a_status_without_descriptors) {
  if (is_sanitized) GTEST_SKIP();
  const auto connect_without = [&] {
    rlimit none{};
    setrlimit(RLIMIT_NOFILE, &none);
    const absl::Status why = client::connect(cluster.how_to_connect()).status();
    const absl::Status asked = actors::status_of(cluster.server(0), long_enough).status();
    return absl::IsResourceExhausted(why) && why == asked ? "" : why.ToString();
  };
  EXPECT_EQ(faults_in_child(connect_without), "");
}

// NOLINTEND(bugprone-unchecked-optional-access)

}  // namespace
}  // namespace atomix::users_process_test

// SPDX-License-Identifier: Apache-2.0
// Crashes in the file calls of users' nodes, and what a failure says about them.
#include "raft/storage/file_system.hpp"

#include <absl/strings/str_cat.h>
#include <gmock/gmock.h>

#include <cstdlib>
#include <ctime>
#include <fstream>
#include <sstream>

#include "tests/sim/testing/node_programs.hpp"

namespace own_nodes::node_files_test {
namespace {

using namespace std::chrono_literals;
using atomix::raft::file_system;
using atomix::raft::open_mode;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;

std::string content_of(file_system& files, const std::string& path) {
  const auto file = files.open(path, open_mode::existing);
  return file.ok() ? (*file)->read(0, 100).value_or("") : "";
}

absl::Status put(file_system& files, const std::string& path, const std::string& text, bool syncs) {
  auto file = files.open(path, open_mode::existing);
  if (!file.ok()) file = files.open(path, open_mode::create);
  absl::Status done = file.ok() ? (*file)->write(0, text) : file.status();
  if (done.ok() && syncs) done = (*file)->sync();
  return done;
}

// Wrong: two files must agree, and are changed one after the other.
main_task keep_two_files(context& c, int reads_first, bool is_on_helper) {
  const std::string first = c.directory() + "/first";
  const std::string second = c.directory() + "/second";
  const auto change = [&](file_system& files) {
    for (int i = 0; i < reads_first; ++i)
      content_of(files, first);
    const std::string text = absl::StrCat(c.random().between(1'000, 9'999));
    absl::Status done = put(files, first, text, true);
    if (done.ok()) done = put(files, second, text, true);
    return done.ok() ? files.sync_directory(c.directory()) : done;
  };
  c.require(content_of(c.files(), first) == content_of(c.files(), second), "the files agree");
  absl::Status done;
  while (done.ok() && !c.stopping()) {
    co_await c.sleep(50ms);
    if (is_on_helper) done = co_await c.with_files(change);
    if (!is_on_helper) done = change(c.files());
  }
  co_return done;
}

simulated::result check_two_files(
    int reads_first, bool is_on_helper, const simulated::options& how) {
  return check_servers(
      1, [=](context& c) { return keep_two_files(c, reads_first, is_on_helper); }, how);
}

TEST(node_files, crashes_fall_between_any_two_calls) {
  for (const char* kind : {"kill", "power-cut", "struck"}) {
    for (const bool is_on_helper : {false, true}) {
      const auto r = check_two_files(40, is_on_helper, runs_with(kind, 50));
      ASSERT_FALSE(r.ok()) << kind << is_on_helper << r;
      EXPECT_EQ(r.found->claim, "the files agree");
      EXPECT_GT(r.sums.crashes_in_file_calls, 0U);
    }
  }
}

// Wrong: the first start creates two files one after the other, and no later one repairs that.
main_task create_two_files(context& c) {
  const std::string first = c.directory() + "/first";
  const std::string second = c.directory() + "/second";
  if (c.files().open(first, open_mode::existing).ok()) {
    c.require(c.files().open(second, open_mode::existing).ok(), "both files exist");
  } else {
    for (const std::string& path : {first, second}) {
      if (put(c.files(), path, "", true).ok())
        c.files().sync_directory(c.directory()).IgnoreError();
    }
  }
  co_return co_await c.stop_requested();
}

// Wrong: each later start removes a file before it creates it again.
main_task renew_at_start(context& c) {
  const auto ensure = [&](const char* name) {
    if (put(c.files(), c.directory() + name, "", true).ok())
      c.files().sync_directory(c.directory()).IgnoreError();
  };
  if (c.files().open(c.directory() + "/created", open_mode::existing).ok()) {
    c.require(c.files().remove(c.directory() + "/state").ok(), "the state exists");
    c.files().sync_directory(c.directory()).IgnoreError();
  }
  ensure("/state");
  ensure("/created");
  co_return co_await c.stop_requested();
}

TEST(node_files, crashes_fall_into_the_first_start_and_into_recoveries) {
  for (const char* kind : {"kill", "power-cut", "struck"}) {
    const auto first = check_servers(1, create_two_files, runs_with(kind, 200));
    EXPECT_THAT(first.text(), HasSubstr("both files exist")) << kind;
    const auto later = check_servers(1, renew_at_start, runs_with(kind, 1'000));
    EXPECT_THAT(later.text(), HasSubstr("the state exists")) << kind;
  }
}

// Right on ext4 only: the new file is not synced before it replaces the old one.
main_task replace_without_sync(context& c) {
  const std::string path = c.directory() + "/state";
  const bool exists = c.files().open(path, open_mode::existing).ok();
  c.require(!exists || content_of(c.files(), path) == "whole", "the state is whole");
  absl::Status done;
  for (bool is_first = !exists; done.ok() && !c.stopping(); is_first = false) {
    done = put(c.files(), path + ".new", "whole", is_first);
    if (done.ok()) done = c.files().rename(path + ".new", path);
    co_await c.sleep(50ms);
  }
  co_return done;
}

TEST(node_files, a_failure_says_whether_it_happens_on_ext4) {
  for (const std::size_t jobs : {0U, 2U}) {
    simulated::options how = runs_with("struck,power-cut", 30);
    how.jobs = jobs;
    how.shrink_runs = 50;
    const auto weak = check_servers(1, replace_without_sync, how);
    EXPECT_EQ(weak.happens_on_ext4, false) << weak;
    EXPECT_THAT(weak.text(), HasSubstr("ATOMIX_DISK=ext4"));
    const auto always = check_two_files(0, false, how);
    EXPECT_EQ(always.happens_on_ext4, true) << always;
    how.disk = "ext4";
    const auto there = check_servers(1, replace_without_sync, how);
    EXPECT_TRUE(there.ok()) << there;
    EXPECT_GT(there.sums.lossy_power_cuts, 0U);
  }
  EXPECT_EQ(check_two_files(0, false, runs_with("kill", 50)).happens_on_ext4, std::nullopt);
}

TEST(node_files, an_unknown_disk_is_refused) {
  simulated::options how = runs_with("none");
  how.disk = "xfs";
  EXPECT_THAT(check_servers(1, stay, how).text(), HasSubstr("not posix or ext4"));
}

// NOLINTBEGIN(concurrency-mt-unsafe): the test has one thread
TEST(node_files, the_trace_names_calls_and_losses_and_changes_nothing) {
  const simulated::options how = runs_with("struck", 30);
  const auto failed = check_servers(1, replace_without_sync, how);
  const std::string path = absl::StrCat(::testing::TempDir(), "node_files_trace_", ::getpid());
  ::setenv("ATOMIX_SEED", absl::StrCat(failed.seed).c_str(), 1);
  ::setenv("ATOMIX_TRACE", path.c_str(), 1);
  const auto traced = check_servers(1, replace_without_sync, how);
  ::unsetenv("ATOMIX_SEED");
  ::unsetenv("ATOMIX_TRACE");
  EXPECT_EQ(traced.trace_hash, failed.trace_hash);
  std::ostringstream trace;
  trace << std::ifstream{path}.rdbuf();
  std::remove(path.c_str());
  EXPECT_THAT(trace.str(), HasSubstr("write /files/state.new, 5 bytes at 0\n"));
  EXPECT_THAT(trace.str(), HasSubstr("rename /files/state.new to /files/state\n"));
  EXPECT_THAT(
      trace.str(),
      ContainsRegex("after the power cut of server1, /files/state (has|lost|is an older)"));
}

TEST(node_files, a_replay_on_another_disk_is_refused) {
  simulated::options how = runs_with("struck", 30);
  how.shrink_runs = 20;
  const std::string path = absl::StrCat(::testing::TempDir(), "node_files_replay_", ::getpid());
  std::ofstream{path} << check_servers(1, replace_without_sync, how).repro;
  ::setenv("ATOMIX_REPLAY", path.c_str(), 1);
  ::setenv("ATOMIX_DISK", "ext4", 1);
  const auto replayed = check_servers(1, replace_without_sync, how);
  ::unsetenv("ATOMIX_REPLAY");
  ::unsetenv("ATOMIX_DISK");
  std::remove(path.c_str());
  EXPECT_THAT(replayed.text(), HasSubstr("is a run on the disk posix, but ATOMIX_DISK is ext4"));
}
// NOLINTEND(concurrency-mt-unsafe)

class clock_reader {
 public:
  explicit clock_reader(std::vector<std::time_t>& seen) : seen_(seen) {}
  clock_reader(const clock_reader&) = delete;
  clock_reader& operator=(const clock_reader&) = delete;
  ~clock_reader() { seen_.push_back(std::time(nullptr)); }

 private:
  std::vector<std::time_t>& seen_;
};

main_task read_clock_at_end(context& c, std::vector<std::time_t>* seen) {
  const clock_reader reader{*seen};
  co_return co_await c.stop_requested();
}

TEST(node_files, the_destructors_of_a_killed_node_see_its_clock) {
  std::vector<std::time_t> seen;
  const auto r = check_servers(
      1, [&seen](context& c) { return read_clock_at_end(c, &seen); }, runs_with("kill,power-cut"));
  ASSERT_TRUE(r.ok() && r.sums.faults.contains("kill")) << r;
  constexpr std::time_t year_2021 = 1'609'459'200;
  EXPECT_THAT(seen, ::testing::Each(::testing::Lt(year_2021)));
}

// Each node binds the same port, at the address that is given for it, and sends to the other.
main_task exchange_datagrams(context& c, std::string first, std::string second) {
  const bool is_first = c.name() == "server1";
  const auto socket = c.open_datagrams((is_first ? first : second) + ":9000");
  if (!socket.ok()) co_return socket.status();
  const auto handle = c.on_datagram(*socket, [&c](const atomix::datagram& d) {
    c.require(d.bytes == c.name(), "nothing foreign arrives");
    c.sometimes(true, "its own arrives");
  });
  co_await c.sleep(100ms);
  (*socket)->send(is_first ? "server2:9000" : "server1:9000", c.name()).IgnoreError();
  (*socket)->send("127.0.0.1:9000", c.name()).IgnoreError();
  co_return co_await c.stop_requested();
}

TEST(node_datagrams, at_the_loopback_stay_on_their_host) {
  const auto with = [](const char* first, const char* second) {
    return check_servers(
        2, [=](context& c) { return exchange_datagrams(c, first, second); }, runs_with("none", 3));
  };
  const auto apart = with("127.0.0.1", "0.0.0.0");
  EXPECT_TRUE(apart.ok()) << apart;
  EXPECT_EQ(apart.sums.sometimes.at("its own arrives"), 6U);
  EXPECT_FALSE(with("0.0.0.0", "0.0.0.0").ok());
}

}  // namespace
}  // namespace own_nodes::node_files_test

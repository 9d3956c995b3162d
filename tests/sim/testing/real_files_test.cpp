// SPDX-License-Identifier: Apache-2.0
// Real files in a user's node: it may read them, and may not change them.
#include "sim/testing/testing.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <string>

#include "tests/sim/testing/variable.hpp"

namespace atomix::real_files_test {
namespace {

namespace fs = std::filesystem;

/// A directory with the file `old` and the directory `empty`.
class real_files : public ::testing::Test {
 protected:
  real_files() {
    fs::create_directories(directory_ / "empty");
    std::ofstream{old_} << "kept";
  }
  void TearDown() override { fs::remove_all(directory_); }

  [[nodiscard]] std::map<fs::path, std::uintmax_t> sizes() const {
    std::map<fs::path, std::uintmax_t> all;
    for (const fs::directory_entry& each : fs::directory_iterator{directory_})
      all[each.path()] = each.is_regular_file() ? each.file_size() : 0;
    return all;
  }

  static testing::result run(const std::function<void()>& act, bool is_node = true) {
    const auto main = [&act](context& c) -> task<absl::Status> {
      act();
      c.log("has acted");
      co_return co_await c.stop_requested();
    };
    const auto make = [&] {
      return is_node ? testing::experiment{}.without_cluster().nodes("node", 1, main)
                     : testing::experiment{}.process("process", main);
    };
    return testing::check(
        make,
        {.runs = 1,
         .time = std::chrono::seconds{1},
         .nodes = is_node ? 0U : 1U,
         .clients = is_node ? 0U : 1U,
         .faults = "none",
         .shrink_runs = 0});
  }

  const fs::path directory_ = absl::StrCat(::testing::TempDir(), "real-files-", ::getpid());
  const fs::path old_ = directory_ / "old";
  const fs::path new_ = directory_ / "new";
};

TEST_F(real_files, a_change_fails_the_run_and_does_not_happen) {
  std::error_code error;
  std::string pattern = directory_ / "XXXXXX";
  const int opened = ::open(old_.c_str(), O_WRONLY | O_CLOEXEC);
  // clang-format off
  const std::map<std::string, std::function<void()>> changes{
      {"ofstream", [&] { std::ofstream{new_} << "lost"; }},
      {"fstream", [&] { std::fstream{old_} << "overwritten"; }},
      {"fopen", [&] { EXPECT_EQ(std::fopen(old_.c_str(), "a"), nullptr); }},
      {"open", [&] { EXPECT_EQ(::open(old_.c_str(), O_RDWR), -1); }},
      {"openat", [&] { EXPECT_EQ(::openat(AT_FDCWD, new_.c_str(), O_CREAT, 0600), -1); }},
      {"creat", [&] { EXPECT_EQ(::creat(new_.c_str(), 0600), -1); }},
      {"mkstemp", [&] { EXPECT_EQ(::mkstemp(pattern.data()), -1); }},
      {"mkdtemp", [&] { EXPECT_EQ(::mkdtemp(pattern.data()), nullptr); }},
      {"fsync", [&] { EXPECT_EQ(::fsync(opened), -1); }},
      {"unlink", [&] { EXPECT_EQ(::unlink(old_.c_str()), -1); }},
      {"rename", [&] { fs::rename(old_, new_, error); }},
      {"copy", [&] { fs::copy_file(old_, new_, error); }},
      {"link", [&] { fs::create_hard_link(old_, new_, error); }},
      {"symlink", [&] { fs::create_symlink(old_, new_, error); }},
      {"resize", [&] { fs::resize_file(old_, 0, error); }},
      {"mkdir", [&] { fs::create_directories(new_, error); }},
      {"remove", [&] { fs::remove(directory_ / "empty", error); }},
      {"remove_all", [&] { fs::remove_all(directory_, error); }}};
  // clang-format on
  const auto before = sizes();
  for (const auto& [name, change] : changes) {
    for (const bool is_node : {true, false}) {
      const testing::result r = run(change, is_node);
      ASSERT_FALSE(r.ok()) << name;
      EXPECT_EQ(r.found->claim, "nodes stay in the simulator") << name << r;
      EXPECT_TRUE(absl::StrContains(r.found->sentence, "context::files()")) << name << r;
      EXPECT_EQ(sizes(), before) << name;
    }
  }
  ::close(opened);
}

TEST_F(real_files, reads_devices_open_logs_traces_and_reports_work) {
  const bank::variable seed{"ATOMIX_SEED", "1"};
  const bank::variable trace{"ATOMIX_TRACE", (directory_ / "trace").c_str()};
  const bank::variable report{"ATOMIX_REPORT", (directory_ / "report").c_str()};
  std::ofstream log{new_};
  std::string read;
  const testing::result r = run([&] {
    std::ifstream{old_} >> read;
    EXPECT_TRUE(std::ofstream{"/dev/null"} << "nothing");
    log << "a line" << std::flush;
  });
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(read, "kept");
  EXPECT_GT(fs::file_size(new_), 0U);
  EXPECT_GT(fs::file_size(directory_ / "trace"), 0U);
  EXPECT_TRUE(fs::exists(r.report)) << r;
}

}  // namespace
}  // namespace atomix::real_files_test

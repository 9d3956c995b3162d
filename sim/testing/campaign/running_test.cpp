// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/running_test.hpp"

#include "sim/world/record/escape.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <absl/strings/strip.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>
#include <vector>

// Weak references to GoogleTest's testing::UnitTest::GetInstance() and current_test_info(), by
// their mangled names. This library does not link GoogleTest, so any version works. Both are null
// if the program lacks it.
extern "C" {
[[gnu::weak]] const void* atomix_googletest() __asm__("_ZN7testing8UnitTest11GetInstanceEv");
[[gnu::weak]] const void* atomix_googletest_test(const void* all) __asm__(
    "_ZNK7testing8UnitTest17current_test_infoEv");
// testing::Test::HasFatalFailure() and testing::Test::HasNonfatalFailure().
[[gnu::weak]] bool atomix_googletest_fatal() __asm__("_ZN7testing4Test15HasFatalFailureEv");
[[gnu::weak]] bool atomix_googletest_nonfatal() __asm__("_ZN7testing4Test18HasNonfatalFailureEv");
}

namespace atomix::testing {
namespace {

namespace fs = std::filesystem;

/// The first members of testing::TestInfo, which are the same in all versions.
struct test_names {
  std::string suite;
  std::string name;
};

std::string working_directory() {
  std::error_code none;
  return fs::current_path(none).string();
}

/// The working directory before `main`.
const std::string started_in = working_directory();

using sim::shell_word;

std::string enter_start() {
  return "env -C " + shell_word(started_in);
}

/// The program and its arguments, as they were given.
std::vector<std::string> command_line() {
  std::ostringstream all;
  all << std::ifstream{"/proc/self/cmdline"}.rdbuf();
  std::string text = all.str();
  if (text.ends_with('\0')) text.pop_back();
  std::vector<std::string> words = absl::StrSplit(text, '\0');
  if (const std::string program = running_program(); !program.empty()) words.front() = program;
  return words;
}

}  // namespace

std::string running_test() {
  if (atomix_googletest == nullptr || atomix_googletest_test == nullptr) return {};
  const auto* const test =
      static_cast<const test_names*>(atomix_googletest_test(atomix_googletest()));
  return test == nullptr ? std::string{} : absl::StrCat(test->suite, ".", test->name);
}

bool has_test_failed() {
  if (atomix_googletest_fatal == nullptr || atomix_googletest_nonfatal == nullptr) return false;
  return atomix_googletest_fatal() || atomix_googletest_nonfatal();
}

std::string running_program() {
  std::error_code none;
  const std::string path = fs::read_symlink("/proc/self/exe", none).string();
  // The kernel adds this suffix if the program was rebuilt since it started.
  return std::string(absl::StripSuffix(path, " (deleted)"));
}

user_hints& hints() {
  static user_hints of_program;
  return of_program;
}

std::string command_again(const std::string& variable, const std::string& value) {
  if (hints().command) return hints().command(variable, value);
  std::string command = enter_start();
  // GoogleTest's sharding might skip this test.
  if (std::getenv("GTEST_TOTAL_SHARDS") != nullptr)
    absl::StrAppend(&command, " -u GTEST_TOTAL_SHARDS");
  std::vector<const char*> inherited{"ATOMIX_PLAN", "ATOMIX_WORLD", "ATOMIX_DISK"};
  // The seeds that a number of runs covers depend on the shard.
  if (variable == "ATOMIX_RUNS") inherited.push_back("ATOMIX_SHARD");
  for (const char* kept : inherited) {
    if (const char* text = std::getenv(kept))
      absl::StrAppend(&command, " ", kept, "=", shell_word(text));
  }
  if (!variable.empty()) absl::StrAppend(&command, " ", variable, "=", shell_word(value));
  const std::string test = running_test();
  const std::vector<std::string> words = command_line();
  // `env` would take a program name with '=' for a variable.
  if (absl::StrContains(words.front(), '='))
    absl::StrAppend(&command, " sh -c 'exec \"$0\" \"$@\"'");
  for (const std::string& word : words) {
    if (test.empty() || !word.starts_with("--gtest_"))
      absl::StrAppend(&command, " ", shell_word(word));
  }
  if (test.empty()) return command;
  absl::StrAppend(&command, " ", shell_word("--gtest_filter=" + test));
  if (absl::StrContains(test, "DISABLED_"))
    absl::StrAppend(&command, " --gtest_also_run_disabled_tests");
  return command;
}

std::string from_any_directory(const std::string& command) {
  return hints().command && !command.empty() ? absl::StrCat(enter_start(), " ", command) : command;
}

std::string path_from_start(const std::string& path) {
  if (working_directory() == started_in) return path;
  std::error_code none;
  return fs::absolute(path, none).string();
}

}  // namespace atomix::testing

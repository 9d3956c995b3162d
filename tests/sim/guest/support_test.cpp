// SPDX-License-Identifier: Apache-2.0
// The manual names each system call that is not fully modelled, at its level of support.
#include "sim/guest/calls/call_table.hpp"

#include <absl/strings/str_split.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "tests/project_paths.hpp"

namespace atomix::guest {
namespace {

// Later calls are missing too, but the headers of the oldest Linux that runs guests lack them.
constexpr word last_call = SYS_faccessat2;

std::vector<std::string> calls_at(support level) {
  std::vector<std::string> names;
  for (word number = 0; number <= last_call; ++number) {
    const call_model* const model = call_table::of_linux().find(number);
    const std::string name = call_table::name_of(number);
    if ((model == nullptr ? support::missing : model->level) == level
        && !name.starts_with("syscall_"))
      names.push_back(name);
  }
  return names;
}

/// Returns the words in code format in the last cell of the rows that begin with `level`.
std::vector<std::string> calls_in_manual(const std::string& level) {
  std::ifstream page{source_directory() / "docs/use/guest_kernel.md"};
  std::vector<std::string> names;
  for (std::string line; std::getline(page, line);) {
    if (!line.starts_with("| " + level + " |")) continue;
    const std::vector<std::string> cells = absl::StrSplit(line, '|', absl::SkipEmpty());
    const std::vector<std::string> parts = absl::StrSplit(cells.back(), '`');
    for (std::size_t i = 1; i < parts.size(); i += 2)
      names.push_back(parts[i]);
  }
  return names;
}

TEST(guest_support, the_manual_lists_each_call_at_its_level) {
  using ::testing::UnorderedElementsAreArray;
  EXPECT_THAT(calls_in_manual("ignored"), UnorderedElementsAreArray(calls_at(support::ignored)));
  EXPECT_THAT(calls_in_manual("refused"), UnorderedElementsAreArray(calls_at(support::refused)));
  EXPECT_THAT(calls_in_manual("missing"), UnorderedElementsAreArray(calls_at(support::missing)));
}

}  // namespace
}  // namespace atomix::guest

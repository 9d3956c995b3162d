// SPDX-License-Identifier: Apache-2.0
// How large the parts are in which the command line reads a long list.
#include "tools/cli/read_in_parts.hpp"

#include "resources/machine/list_part.hpp"

#include <gtest/gtest.h>

#include <numeric>

namespace atomix::tools::read_in_parts_test {
namespace {

struct cost {
  std::size_t calls = 0;
  std::size_t largest_bytes = 0;
};

// The items are numbers, and each stands for `item_bytes` bytes.
cost read_list(std::size_t size, std::size_t item_bytes) {
  using items = std::vector<std::ptrdiff_t>;
  items list(size);
  std::iota(list.begin(), list.end(), 0);
  const auto bytes_of = [item_bytes](std::ptrdiff_t) {
    return item_bytes;
  };
  cost spent;
  const auto read = [&](const std::ptrdiff_t* behind, std::size_t count) -> absl::StatusOr<items> {
    ++spent.calls;
    const auto first = list.begin() + (behind == nullptr ? 0 : *behind + 1);
    const auto end =
        resources::end_of_part(first, list.end(), count, resources::answer_bytes_max, bytes_of);
    if (!end.ok()) return end.status();
    items part{first, *end};
    spent.largest_bytes = std::max(spent.largest_bytes, part.size() * item_bytes);
    return part;
  };
  EXPECT_EQ(read_in_parts<std::ptrdiff_t>(read, bytes_of).value_or(items{}), list);
  return spent;
}

TEST(read_in_parts, a_list_that_fits_takes_one_call) {
  EXPECT_EQ(read_list(8, 4'000'000).calls, 1U);
}

TEST(read_in_parts, parts_stay_far_below_the_limit_of_an_answer) {
  for (const std::size_t item_bytes : {40'000U, 1'000'000U, 4'000'000U})
    EXPECT_LE(read_list(1'000, item_bytes).largest_bytes, 4U << 20U) << item_bytes;
}

TEST(read_in_parts, small_items_come_in_large_numbers) {
  EXPECT_LE(read_list(102'400, 1'000).calls, 112U);
}

}  // namespace
}  // namespace atomix::tools::read_in_parts_test

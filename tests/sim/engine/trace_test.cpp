// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/trace.hpp"

#include <gtest/gtest.h>

namespace atomix::sim {
namespace {

TEST(trace, text_is_printed_and_marked_without_changing_the_hash) {
  trace unread;
  trace read;
  std::string last;
  read.read([&last](const std::string& line) { last = line; });
  read.keep_checkpoints();
  read.mark_after(1);
  for (std::uint64_t i = 1; i <= trace::checkpoint_every + 1; ++i) {
    const trace_stamp stamp{second, i, trace_kind::disk, process_id{1}, "n1"};
    unread.add(stamp, i);
    read.add(stamp, i, [] { return std::string{"synced"}; });
  }
  EXPECT_EQ(read.hash(), unread.hash());
  EXPECT_EQ(last, "1.000000s n1       disk   synced");
  ASSERT_EQ(read.marks().size(), 1U);
  EXPECT_EQ(read.marks()[0].what, last);
  EXPECT_NE(read.checkpoints().at(0), read.hash());
}

}  // namespace
}  // namespace atomix::sim

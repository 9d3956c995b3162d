// SPDX-License-Identifier: Apache-2.0
// Which parts of a snapshot a member asks for, on links that are modelled here.
#include "actors/snapshots/snapshot_window.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <utility>

namespace atomix::actors::snapshot_window_test {
namespace {

using std::chrono::milliseconds;
using offsets = std::vector<std::uint64_t>;
using time_point = snapshot_window::time_point;

constexpr std::uint64_t part = 64U << 10U;

struct transfer_figures {
  std::uint64_t requests = 0;
  time_point::duration took{};
  time_point::duration longest_queue{};  // what a heartbeat would wait
};

transfer_figures transfer(std::uint64_t parts, milliseconds round_trip, std::uint64_t bytes_per_s) {
  const std::chrono::nanoseconds on_the_wire{part * 1'000'000'000 / bytes_per_s};
  snapshot_window window{parts * part, part};
  std::deque<std::pair<time_point, std::uint64_t>> under_way;
  transfer_figures seen;
  time_point now;
  time_point free_at;
  while (window.stored_bytes() < window.file_bytes()) {
    for (const std::uint64_t offset : window.next_requests(now)) {
      free_at = std::max(free_at, now) + on_the_wire;
      seen.longest_queue = std::max(seen.longest_queue, free_at - now);
      ++seen.requests;
      under_way.emplace_back(free_at + round_trip, offset);
    }
    now = under_way.at(0).first;
    EXPECT_TRUE(window.add(under_way.front().second, std::string(part, 'x'), now));
    under_way.pop_front();
    EXPECT_EQ(window.take().size(), part);
    window.note_stored();
  }
  seen.took = now - time_point{};
  return seen;
}

TEST(snapshot_window, fills_a_long_link) {
  const transfer_figures seen = transfer(1000, milliseconds{150}, 125'000'000);
  EXPECT_EQ(seen.requests, 1000U);
  EXPECT_LT(seen.took, milliseconds{1600}) << "40 MB/s";
}

TEST(snapshot_window, keeps_the_queue_of_a_narrow_link_below_the_election_timeout) {
  constexpr milliseconds election_timeout{400};  // the default
  for (const std::uint64_t bytes_per_s : {1'000'000U, 5'000'000U, 30'000'000U}) {
    for (const milliseconds round_trip : {milliseconds{1}, milliseconds{150}}) {
      const transfer_figures seen = transfer(2000, round_trip, bytes_per_s);
      EXPECT_LT(seen.longest_queue, election_timeout) << bytes_per_s;
      EXPECT_LT(seen.took, milliseconds{1000 + 2000 * part * 1200 / bytes_per_s}) << bytes_per_s;
    }
  }
}

TEST(snapshot_window, asks_for_no_more_while_the_disk_is_behind) {
  snapshot_window window{1000 * part, part};
  std::uint64_t asked = 0;
  for (offsets next; !(next = window.next_requests({})).empty(); asked += next.size() * part) {
    for (const std::uint64_t offset : next)
      window.add(offset, std::string(part, 'x'), {});
  }
  EXPECT_EQ(asked, snapshot_window::bytes_max);
}

TEST(snapshot_window, asks_again_only_for_what_a_probe_has_overtaken) {
  snapshot_window window{5, 2};
  ASSERT_EQ(window.next_requests({}), (offsets{0, 2, 4}));
  const std::uint64_t first = window.next_probe().value();
  const std::uint64_t second = window.next_probe().value();
  EXPECT_EQ(window.next_requests(time_point{std::chrono::hours{1}}), offsets{}) << "merely slow";
  EXPECT_TRUE(window.add(2, "cd", {}));
  EXPECT_FALSE(window.add(2, "cd", {}));
  EXPECT_EQ(window.take(), "");
  window.note_probe_answered(first);
  EXPECT_EQ(window.next_requests({}), (offsets{0, 4}));
  window.note_probe_answered(second);
  EXPECT_EQ(window.next_requests({}), offsets{}) << "that probe is older than the repetition";
  EXPECT_FALSE(window.fits(4, 2));
  EXPECT_TRUE(window.add(4, "e", {}));
  EXPECT_TRUE(window.add(0, "ab", {}));
  EXPECT_EQ(window.take(), "abcde");
  EXPECT_EQ(window.next_probe(), std::nullopt);
}

}  // namespace
}  // namespace atomix::actors::snapshot_window_test

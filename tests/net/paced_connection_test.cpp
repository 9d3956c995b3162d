// SPDX-License-Identifier: Apache-2.0
#include "net/paced_connection.hpp"

#include "raft/base/prng.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>
#include <utility>
#include <vector>

namespace atomix::net::paced_connection_test {
namespace {

/// One direction of a link with a bandwidth. The test moves the time.
class modelled_link final : public transport {
 public:
  absl::StatusOr<address> listen(const address& at, connection_handler& /*handler*/) override {
    return at;
  }
  connection_id dial(const address& /*remote*/, connection_handler& /*handler*/) override {
    return {};
  }
  void close(connection_id /*connection*/) override {}
  void send(connection_id /*connection*/, std::string bytes) override {
    ++writes;
    std::vector<frame> frames;
    EXPECT_TRUE(frame_parser{}.push(bytes, frames).ok());
    for (frame& each : frames) {
      free_us_ = std::max(free_us_, now_ms * 1000) + each.payload.size() * 1000 / bytes_per_ms;
      on_the_way.emplace_back(free_us_ / 1000 + delay_ms, std::move(each));
    }
  }

  std::size_t writes = 0;
  std::uint64_t now_ms = 0;
  std::uint64_t bytes_per_ms = 100;
  std::uint64_t delay_ms = 5;
  std::deque<std::pair<std::uint64_t, frame>> on_the_way;  // with the time of arrival

 private:
  std::uint64_t free_us_ = 0;
};

std::string frame_with(const std::string& payload) {
  std::string bytes;
  append_frame(bytes, frame_type::responses, payload);
  return bytes;
}

struct paced_pair : testing::Test {
  static constexpr std::size_t usual = 1U << 20U;
  modelled_link there;
  modelled_link back;
  paced_connection sender{there, {}, usual};
  paced_connection receiver{back, {}, usual, 16 * usual};
  std::vector<frame> arrived;
  absl::Status outcome;
  std::uint64_t now = 0;

  paced_pair() { sender.begin_pacing(); }

  void deliver(modelled_link& link, paced_connection& to) {
    for (; !link.on_the_way.empty() && link.on_the_way.front().first <= now;) {
      const frame next = link.on_the_way.front().second;
      link.on_the_way.pop_front();
      if (!paced_connection::is_for_it(next)) arrived.push_back(next);
      if (paced_connection::is_for_it(next)) outcome.Update(to.receive(next, now, arrived));
    }
  }
  /// Returns how long it has taken, at most ten minutes.
  std::uint64_t run_until_arrived(std::size_t count) {
    const std::uint64_t began = now;
    while (arrived.size() < count && outcome.ok() && now < began + 600'000) {
      there.now_ms = back.now_ms = ++now;
      deliver(there, receiver);
      deliver(back, sender);
    }
    return now - began;
  }
};

TEST_F(paced_pair, a_small_frame_waits_less_than_a_second_behind_a_large_one) {
  there.bytes_per_ms = 16;
  sender.send(frame_with(std::string(4 * usual, 'a')), {}, now);
  while (sender.waiting_bytes() != 0) {
    sender.send_ahead(frame_with("ping"), now);
    ASSERT_LT(run_until_arrived(arrived.size() + 1), 1000U);
  }
  run_until_arrived(arrived.size() + 1);
  EXPECT_EQ(arrived.back().payload.size(), 4 * usual);
  EXPECT_LT(now, 4 * usual / there.bytes_per_ms * 11 / 10) << "the link was used";
}

TEST_F(paced_pair, a_fast_link_with_a_long_round_trip_is_filled) {
  there.bytes_per_ms = back.bytes_per_ms = 10'000;
  there.delay_ms = back.delay_ms = 300;
  for (int i = 0; i < 100; ++i)
    sender.send(frame_with(std::string(usual / 2, 'a')), {}, now);
  const std::uint64_t round_trips_to_grow = 11;
  EXPECT_LT(run_until_arrived(100), 50 * usual / 10'000 + round_trips_to_grow * 600);
}

TEST_F(paced_pair, the_window_grows_again_after_the_route_has_become_longer) {
  there.bytes_per_ms = back.bytes_per_ms = 10'000;
  for (const std::uint64_t delay_ms : {5U, 100U, 400U}) {
    there.delay_ms = back.delay_ms = delay_ms;
    sender.send(frame_with(std::string(4 * usual, 'a')), {}, now);
    const std::uint64_t round_trips = 14;
    EXPECT_LT(run_until_arrived(arrived.size() + 1), 500 + round_trips * 2 * delay_ms) << delay_ms;
    run_until_arrived(arrived.size() + 1);  // for the last receipts
  }
}

TEST_F(paced_pair, steady_traffic_on_a_fast_link_needs_few_receipts) {
  there.bytes_per_ms = back.bytes_per_ms = 1'000'000;
  there.delay_ms = back.delay_ms = 1;
  for (std::size_t i = 1; i <= 2'000; ++i) {
    sender.send(frame_with(std::string(10'000, 'a')), {}, now);
    run_until_arrived(i);
  }
  EXPECT_LT(back.writes, 100U);
}

TEST_F(paced_pair, frames_of_all_sizes_arrive_whole_and_in_order) {
  there.bytes_per_ms = 5'000;
  prng rng{7};
  std::vector<std::string> sent;
  while (sent.size() < 300) {
    sent.emplace_back(rng.below(1U << rng.below(19)), static_cast<char>(sent.size()));
    const std::string bytes = frame_with(sent.back());
    const std::size_t cut = rng.between(1, bytes.size());
    sender.send(bytes.substr(0, cut), shared_bytes{bytes.substr(cut)}, now);
    if (rng.chance(1, 4)) run_until_arrived(rng.below(sent.size() + 1));
  }
  run_until_arrived(sent.size());
  ASSERT_EQ(arrived.size(), sent.size()) << outcome;
  for (std::size_t i = 0; i < sent.size(); ++i)
    EXPECT_TRUE(arrived[i].payload.view() == sent[i]) << "frame " << i;
}

TEST_F(paced_pair, the_next_ping_reveals_that_the_last_part_was_lost) {
  sender.send(frame_with(std::string(usual, 'a')), {}, now);
  there.on_the_way.pop_back();
  sender.send_ahead(frame_with("ping"), now);
  run_until_arrived(2);
  EXPECT_TRUE(absl::IsDataLoss(outcome)) << outcome;
}

TEST_F(paced_pair, a_frame_in_parts_has_the_limit_of_a_whole_one) {
  sender.send(frame_with(std::string(16 * usual + 1, 'a')), {}, now);
  run_until_arrived(1);
  EXPECT_TRUE(absl::IsDataLoss(outcome)) << outcome;
}

TEST_F(paced_pair, a_side_that_takes_no_parts_gets_whole_frames) {
  receiver.send(frame_with(std::string(usual, 'a')), {}, now);
  ASSERT_EQ(back.on_the_way.size(), 1U);
  EXPECT_EQ(back.on_the_way.front().second.type, frame_type::responses);
}

}  // namespace
}  // namespace atomix::net::paced_connection_test

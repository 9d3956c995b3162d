// SPDX-License-Identifier: Apache-2.0
// A gap excuses one client, in one direction, while its connection is in use.
#include "sim/service/wire/connection_gaps.hpp"

#include <gtest/gtest.h>

namespace atomix::sim::connection_gaps_test {
namespace {

constexpr host_id client = 3;

/// A frame to the client is lost at 10 s, and the connection is used until 12 s.
connection_gaps one_gap() {
  connection_end receiver;
  receiver.id = net::connection_id{2};
  connection_gaps gaps;
  gaps.add(receiver, client, 10 * second);
  gaps.note_traffic(receiver, 12 * second);
  return gaps;
}

TEST(connection_gaps, a_gap_concerns_one_client_and_one_direction) {
  const gap_question asked{direction::to_client, 9 * second, 11 * second, 12 * second};
  EXPECT_TRUE(one_gap().has_gap(client, asked));
  EXPECT_FALSE(one_gap().has_gap(client + 1, asked));
  EXPECT_FALSE(
      one_gap().has_gap(client, {direction::from_client, asked.sent, asked.used, asked.until}));
}

TEST(connection_gaps, a_gap_concerns_no_frame_that_was_sent_later) {
  EXPECT_FALSE(
      one_gap().has_gap(client, {direction::to_client, 11 * second, 11 * second, 12 * second}));
}

TEST(connection_gaps, a_gap_concerns_no_call_that_ended_before_it) {
  EXPECT_FALSE(one_gap().has_gap(client, {direction::to_client, second, second, 9 * second}));
}

TEST(connection_gaps, a_gap_concerns_no_call_on_a_later_connection) {
  EXPECT_FALSE(
      one_gap().has_gap(client, {direction::to_client, 9 * second, 13 * second, 14 * second}));
}

}  // namespace
}  // namespace atomix::sim::connection_gaps_test

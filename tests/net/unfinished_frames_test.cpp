// SPDX-License-Identifier: Apache-2.0
#include "net/unfinished_frames.hpp"

#include "tests/net/tcp_fixture.hpp"

namespace atomix::net {
namespace {

TEST(UnfinishedFrames, GivesUpTheOneThatBeganFirst) {
  unfinished_frames all{100};
  const connection_id a{1};
  const connection_id b{2};
  all.note(a, 40, false);
  all.note(b, 60, false);
  EXPECT_FALSE(all.first_of_too_many());
  all.note(b, 61, false);
  EXPECT_EQ(all.first_of_too_many(), a);
  // Its next frame is younger than that of the other.
  all.note(a, 40, true);
  EXPECT_EQ(all.first_of_too_many(), b);
  all.forget(b);
  EXPECT_FALSE(all.first_of_too_many());
  all.note(a, 0, false);
  all.note(b, 100, false);
  EXPECT_FALSE(all.first_of_too_many());
}

class Parts : public Tcp {
 protected:
  void SetUp() override {
    net = make_tcp_transport(
        loop, {.accepted_frame_bytes_max = 1U << 20U, .unfinished_bytes_max = 1'500'000});
    at = listen();
  }
  // A connection that has said hello and sent the first `bytes` of a frame of `size`.
  connection_id send_part(std::size_t size, std::size_t bytes) {
    const auto id = dial(at);
    std::string out = framed("hello");
    out += framed(std::string(size, 'x')).substr(0, bytes);
    net->send(id, std::move(out));
    return id;
  }

  address at;
};

TEST_F(Parts, OfAllConnectionsHaveALimitTogether) {
  const auto first = send_part(1'000'000, 900'000);
  ASSERT_TRUE(run_until([&] { return server.parts > 0 || server.received_frames.size() == 1; }));
  const auto second = send_part(1'000'000, 900'000);
  ASSERT_TRUE(run_until_closed(first));
  EXPECT_FALSE(client.closed_with.contains(second));
  ASSERT_EQ(server.closed_with.size(), 1U);
  const absl::Status why = server.closed_with.begin()->second;
  EXPECT_EQ(why.code(), absl::StatusCode::kResourceExhausted);
}

TEST_F(Parts, OfALargerFrameThanAllowedAreRefused) {
  const auto id = send_part((1U << 20U) + 1, 100);
  ASSERT_TRUE(run_until_closed(id));
  EXPECT_EQ(server.closed_with.begin()->second.code(), absl::StatusCode::kDataLoss);
}

}  // namespace
}  // namespace atomix::net

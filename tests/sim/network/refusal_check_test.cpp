// SPDX-License-Identifier: Apache-2.0
// Which refusals the simulator takes to be right.
#include "sim/service/wire/refusal_check.hpp"

#include "net/wire.pb.h"

#include <absl/status/status.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::sim::refusal_check_test {
namespace {

constexpr process_id member{1};
constexpr process_id founder{2};
constexpr process_id caller{3};

net::frame frame_of(net::frame_type type, const google::protobuf::MessageLite& message) {
  std::string bytes;
  net::append_message_frame(bytes, type, message);
  std::vector<net::frame> frames;
  EXPECT_TRUE(net::frame_parser{}.push(bytes, frames).ok());
  return frames.at(0);
}

struct right_refusals : testing::Test {
  [[nodiscard]] bool is_right(const net::frame& hello, const std::string& reason) const {
    wire::Refusal refusal;
    refusal.set_code(static_cast<std::uint32_t>(absl::StatusCode::kFailedPrecondition));
    refusal.set_message(reason);
    return !check.wrong_reason(member, caller, hello, frame_of(net::frame_type::refusal, refusal));
  }
  [[nodiscard]] bool may_refuse_client_of(const std::string& uuid) const {
    wire::ClientHello hello;
    hello.set_cluster_uuid(uuid);
    return is_right(
        frame_of(net::frame_type::client_hello, hello),
        "n1 belongs to another cluster now, which does not know this session");
  }
  [[nodiscard]] bool may_miss(const std::string& missed, const std::string& offered) const {
    wire::PeerHello hello;
    hello.add_features(offered);
    return is_right(
        frame_of(net::frame_type::peer_hello, hello),
        "n2 runs a program without '" + missed + "', which the cluster uses: upgrade it");
  }

  refusal_check check;
};

TEST_F(right_refusals, a_second_cluster_excuses_only_the_refusal_of_its_own_clients) {
  check.expect_refusals(founder);
  check.note_cluster(member, "first");
  check.note_cluster(founder, "second");
  EXPECT_TRUE(may_refuse_client_of("second"));
  EXPECT_FALSE(may_refuse_client_of("first"));
  EXPECT_FALSE(may_refuse_client_of("third"));
  EXPECT_FALSE(may_refuse_client_of(""));
}

TEST_F(right_refusals, a_program_may_be_refused_for_a_feature_that_it_lacks_and_that_is_on) {
  check.note_features({"new", "old"});
  EXPECT_TRUE(may_miss("new", "old"));
  EXPECT_FALSE(may_miss("old", "old"));
  EXPECT_FALSE(may_miss("unused", "old"));
}

}  // namespace
}  // namespace atomix::sim::refusal_check_test

// SPDX-License-Identifier: Apache-2.0
// A client keeps its session when its link is slow.
#include "resources/map/map.hpp"

#include <memory>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::connection_test {
namespace {

class connection_drill : public drill {
 protected:
  connection_drill() : drill(1) {}

  void limit_bandwidth(std::uint64_t bytes_per_second) const {
    const host_id here = context().host();
    context().network.paths().set_quality(
        here, here, {.bytes_per_second = bytes_per_second, .thin_until = 3'600 * second});
  }

  const std::shared_ptr<actors::session> session_ = start_client({}).shared_session();
  const session_id first_ = session_->id();
  const map<std::string, std::string> map_{session_, "map"};
  const std::string large_ = std::string(600'000, 'a');
};

TEST_P(connection_drill, a_large_request_and_a_large_answer_on_a_slow_link_end_no_session) {
  limit_bandwidth(60'000);
  EXPECT_TRUE(succeeds(map_.set("large", large_)));
  const auto large = map_.get("large");
  context().wait(second);
  EXPECT_TRUE(value_of(map_.contains_key("large")));
  EXPECT_FALSE(large.is_ready()) << "the small answer has passed";
  EXPECT_TRUE(value_of(large) == large_);
  EXPECT_EQ(session_->id(), first_);
}

TEST_P(connection_drill, a_large_answer_comes_before_the_reply_to_a_later_command) {
  ASSERT_TRUE(succeeds(map_.set("large", large_)));
  limit_bandwidth(60'000);
  const auto large = map_.get("large");
  context().wait(second);
  EXPECT_TRUE(succeeds(map_.set("large", "small")));
  EXPECT_TRUE(large.is_ready());
  EXPECT_EQ(session_->id(), first_);
}

INSTANTIATE_TEST_SUITE_P(seeds, connection_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::connection_test

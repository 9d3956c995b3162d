// SPDX-License-Identifier: Apache-2.0
#include "actors/session/direct/direct_requests.hpp"
#include "actors/session/direct/direct_services.hpp"

#include "resources/handle/consistency.hpp"

#include "tests/actors/recording_network.hpp"

namespace atomix::actors::direct_port_test {
namespace {

TEST(direct_port_alone, only_a_request_that_was_sent_has_an_unknown_outcome) {
  recording_network network;
  silent_handler handler;
  std::vector<certainty> seen;
  const auto note = [&](const auto& r) {
    seen.push_back(certainty_of(r.status()));
  };
  direct_requests requests{network, handler};
  EXPECT_EQ(requests.send({"a:1", "topic", "early", 10, note}, 0), 10U);
  EXPECT_EQ(requests.send({"a:1", "topic", "late", 20, note}, 0), 20U);
  EXPECT_EQ(requests.fail_overdue(10), 20U);
  EXPECT_TRUE(requests.on_opened(net::connection_id{1}));
  requests.on_closed(net::connection_id{1}, absl::UnavailableError("reset"));
  EXPECT_EQ(seen, (std::vector{certainty::not_done, certainty::unknown}));
}

TEST(direct_port_alone, a_reply_counts_only_on_the_connection_of_its_request) {
  recording_network network;
  silent_handler handler;
  std::string answer;
  const auto note = [&](const auto& r) {
    answer = r.value_or("failed");
  };
  direct_requests requests{network, handler};
  EXPECT_TRUE(requests.send({"a:1", "topic", "question", 10, note}, 0));
  wire::DirectReply reply;
  reply.set_id(1);
  reply.set_content("answer");
  requests.on_reply(network.last.next(), reply);
  EXPECT_EQ(answer, "");
  requests.on_reply(network.last, reply);
  EXPECT_EQ(answer, "answer");
}

TEST(direct_port_alone, a_connection_has_a_bounded_number_of_requests_in_progress) {
  recording_network network;
  direct_services services{network};
  const net::connection_id from{1};
  services.on_accepted(from);
  EXPECT_FALSE(services.admit(from, {})) << "no such service";
  services.serve("", [](const std::string&, const std::string&, const direct_port::answer&) {});
  for (int i = 0; i < 10'000; ++i)
    ASSERT_TRUE(services.admit(from, {}));
  EXPECT_FALSE(services.admit(from, {}));
  services.answer(from, 1, "done");
  EXPECT_TRUE(services.admit(from, {}));
}

}  // namespace
}  // namespace atomix::actors::direct_port_test

// SPDX-License-Identifier: Apache-2.0
// What programs of other versions, or faulty ones, send to a server.
#include "actors/assembly/acceptor.hpp"
#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"
#include "actors/gateway/client_limits.hpp"
#include "actors/rules/peer_hello.hpp"
#include "actors/surviving_directory.hpp"

#include "net/wire.pb.h"
#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"
#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>

#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::request_test {
namespace {

/// Connections to one server that send bytes as they are, or nothing.
class plain_connections final : private net::connection_handler {
 public:
  explicit plain_connections(const side_cluster& to)
      : network_(*to.context().actor_world().network), server_(to.leader().setup().listen) {}
  ~plain_connections() override {
    while (!open_.empty())
      close_one();
  }

  void open(std::string frames) {
    open_.push_back(network_.dial(server_, *this));
    if (!frames.empty()) network_.send(open_.back(), std::move(frames));
  }
  void close_one() {
    network_.close(open_.back());
    open_.pop_back();
  }
  /// Ok if none was refused.
  [[nodiscard]] const absl::Status& refusal() const { return refusal_; }

 private:
  void opened(net::connection_id, const std::string&) override {}
  void received(net::connection_id, std::vector<net::frame> frames) override {
    for (const net::frame& f : frames) {
      if (f.type != net::frame_type::refusal) continue;
      if (const auto said = actors::parse<wire::Refusal>(f))
        refusal_ = actors::status_from_wire(said->code(), said->message());
    }
  }
  void closed(net::connection_id, const absl::Status&) override {}

  net::transport& network_;
  net::address server_;
  std::vector<net::connection_id> open_;
  absl::Status refusal_;
};

class request_drill : public drill {
 protected:
  [[nodiscard]] bool found_with_format_1() {
    return found(2, nullptr, [this](const auto& setup) { return disk_of_format_1(setup); });
  }

  [[nodiscard]] static wire::Request ping() {
    wire::Request request;
    request.mutable_ping();
    return request;
  }
  [[nodiscard]] wire::Response answer_to(const wire::Request& request) const {
    return ask(request).value_or(wire::Response{});
  }
  [[nodiscard]] absl::Status refusal_of(std::string frames) const {
    plain_connections connection{*this};
    connection.open(std::move(frames));
    context().wait(100 * millisecond);
    return connection.refusal();
  }

  /// Of a node that has no cluster UUID, as with a log of format 1.
  [[nodiscard]] wire::PeerHello hello_of(const std::string& name) const {
    wire::PeerHello hello;
    hello.set_cluster(leader().setup().cluster);
    hello.set_name(name);
    hello.set_program("0.13.0");
    hello.set_uuid(context().new_uuid());
    hello.set_from(actors::id_of(name).value());
    hello.set_to(status().id);
    return hello;
  }
  [[nodiscard]] static std::string frame_of(const wire::PeerHello& hello) {
    std::string frame;
    net::append_message_frame(frame, net::frame_type::peer_hello, hello);
    return frame;
  }
};

TEST_P(request_drill, unknown_and_malformed_requests_are_refused) {
  ASSERT_TRUE(found(1));
  EXPECT_TRUE(is_error(ask(wire::Request{}).status(), kUnimplemented, "newer"))
      << "an unknown request";
  wire::Request request;
  request.mutable_open_session()->set_token(std::string(actors::token_bytes_max + 1, 't'));
  EXPECT_TRUE(is_error(ask(request).status(), kInvalidArgument, "limit")) << "a long token";
  std::string frames;
  net::append_message_frame(frames, net::frame_type::client_hello, wire::ClientHello{});
  net::append_frame(frames, net::frame_type::requests, "\x0a\x7f");
  EXPECT_TRUE(is_error(refusal_of(frames), kInvalidArgument, "malformed")) << "a cut request";
  request.mutable_query()->set_id(7);
  request.mutable_query()->set_query("\xff");
  const auto connection = dial();
  const auto answer = ask(*connection, request).value_or(wire::Response{});
  const wire::QueryReply& reply = answer.query_reply();
  EXPECT_EQ(absl::StrCat(reply.id(), " ", reply.code(), " ", reply.error()), "7 3 malformed query")
      << "the reply to a malformed query";
  EXPECT_TRUE(is_ok(ask(*connection, ping()).status())) << "the next request";
}

TEST_P(request_drill, too_many_requests_at_once_are_refused) {
  ASSERT_TRUE(found(1));
  wire::Request request;
  request.mutable_status();
  const auto connection = dial();
  for (unsigned i = 0; i < actors::statuses_max; ++i)
    connection->ask(request, [](const auto&) {});
  EXPECT_TRUE(is_error(ask(*connection, request).status(), kResourceExhausted, "too much at once"))
      << "one request too many";
}

// Protobuf allows any order of fields, so clients in other languages may write another one.
TEST_P(request_drill, the_fields_of_a_command_may_have_any_order) {
  ASSERT_TRUE(found(1));
  const std::uint64_t session = answer_to(open_request("token", 60'000)).session_opened().session();
  const auto connection = dial();
  EXPECT_TRUE(is_ok(ask(*connection, attach_request(session, 0)).status()));
  log::Entry entry;
  wire::Request request;
  resources::counter::proto::Add add;
  add.set_delta(5);
  entry.mutable_command()->set_resource("number");
  entry.mutable_command()->set_type("counter");
  entry.mutable_command()->set_operation(
      resources::encode_op<resources::counter::machine::commands>(add));
  log::Entry numbers;
  numbers.mutable_command()->set_session(session);
  numbers.mutable_command()->set_sequence(1);
  request.mutable_command()->set_session(session);
  request.mutable_command()->set_sequence(1);
  request.mutable_command()->set_entry(entry.SerializeAsString() + numbers.SerializeAsString());
  EXPECT_TRUE(is_ok(ask(*connection, request).status()));
  const counter number{connect(), "number"};
  EXPECT_EQ(value_of(number.get()), 5) << "any order of fields is read";
}

TEST_P(request_drill, connections_without_a_hello_are_limited) {
  ASSERT_TRUE(found(1));
  plain_connections silent{*this};
  for (std::size_t i = 0; i < actors::acceptor_limits{}.awaiting_hello_max; ++i)
    silent.open({});
  context().wait(100 * millisecond);
  const promise<void> answered;
  const auto next = dial();
  next->ask(ping(), [answered](const auto& answer) { answered.set(answer.status()); });
  context().wait(100 * millisecond);
  EXPECT_FALSE(answered.get_future().is_ready()) << "connections without a hello are limited";
  silent.close_one();
  context().wait(100 * millisecond);
  EXPECT_TRUE(answered.get_future().is_ready()) << "the next connection takes a free place";
  ASSERT_TRUE(succeeds(answered.get_future()));
}

TEST_P(request_drill, a_listed_member_before_0_13_is_refused_in_a_cluster_of_format_1) {
  ASSERT_TRUE(found_with_format_1());
  wire::PeerHello hello = hello_of(member(1).setup().name);
  hello.clear_uuid();
  hello.clear_program();
  EXPECT_TRUE(is_error(refusal_of(frame_of(hello)), kFailedPrecondition, "atomix upgrade finish"));
}

// Clients of 0.13.0 send no flags on a connection for questions.
TEST_P(request_drill, a_client_without_flags_may_ask_but_gets_no_session) {
  ASSERT_TRUE(found(1));
  const auto refusal_for = [this](const wire::Request& request) {
    wire::RequestBatch batch;
    *batch.add_requests() = request;
    std::string frames;
    net::append_message_frame(frames, net::frame_type::client_hello, wire::ClientHello{});
    net::append_message_frame(frames, net::frame_type::requests, batch);
    return refusal_of(frames);
  };
  wire::Request question;
  question.mutable_status();
  EXPECT_TRUE(is_ok(refusal_for(question)));
  const std::uint64_t session = answer_to(open_request("token", 60'000)).session_opened().session();
  for (const wire::Request& request : {open_request("other", 60'000), attach_request(session, 0)})
    EXPECT_TRUE(is_error(refusal_for(request), kFailedPrecondition, "version before 0.13.0"));
}

TEST_P(request_drill, the_status_has_the_flag_that_0_13_reads) {
  ASSERT_TRUE(found(1));
  wire::Request question;
  question.mutable_status();
  EXPECT_TRUE(answer_to(question).status().relays());
}

TEST_P(request_drill, a_stranger_and_its_impossible_heartbeats_change_nothing) {
  ASSERT_TRUE(found(1));
  wire::PeerHello hello = hello_of("stranger");
  EXPECT_TRUE(is_error(refusal_of(frame_of(hello)), kFailedPrecondition, "no member any more"))
      << "a stranger of format 1";
  hello.mutable_newcomer()->set_joins(true);
  const auto heartbeat = [&hello](std::uint64_t term) {
    std::string frames = frame_of(hello);
    wire::RaftMessage message;
    message.mutable_heartbeat()->set_term(term);
    net::append_message_frame(frames, net::frame_type::raft_message, message);
    return frames;
  };
  const std::uint64_t term = status().term;
  EXPECT_TRUE(is_error(refusal_of(heartbeat(~std::uint64_t{0})), kInvalidArgument, "term"))
      << "the highest term";
  refusal_of(heartbeat(term)).IgnoreError();  // the newcomer has no features
  EXPECT_TRUE(logs(leader(), "not listening to"));
  const member_status now = status();
  EXPECT_TRUE(now.role == "leader" && now.term == term) << "wrong messages change nothing";
}

TEST_P(request_drill, a_recovered_cluster_of_format_1_has_all_types) {
  ASSERT_TRUE(found_with_format_1());
  const auto media = leader().media().copy_of_media();
  const actors::recovered_cluster as{context().new_uuid(), index_t{1'000}};
  EXPECT_TRUE(
      is_ok(actors::recover_directory(*media, data_directory, resources::builtin_machines(), as)));
  media->complete_syncs();
  const auto log = recover_copy(*media);
  EXPECT_TRUE(
      log.ok() && log->recovered.start.members.features.contains(actors::feature_of_type("queue")))
      << "a recovered cluster has all types";
}

INSTANTIATE_TEST_SUITE_P(seeds, request_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::request_test

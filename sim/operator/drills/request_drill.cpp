// SPDX-License-Identifier: Apache-2.0
// What programs of other versions, or faulty ones, send to a server.
#include "actors/assembly/acceptor.hpp"
#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"
#include "actors/gateway/client_limits.hpp"
#include "actors/rules/peer_hello.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/operator/context/session_requests.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "net/wire.pb.h"
#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"
#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {
namespace {

/// Connections to one server that send bytes as they are, or nothing.
class plain_connections final : private net::connection_handler {
 public:
  explicit plain_connections(const drill_cluster& to)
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

class request_drill {
 public:
  explicit request_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void play_with_format_2() const {
    send_wrong_requests();
    send_too_many_requests();
    send_command_in_another_order();
    expect_refusal("an old program", hello_of("old"), kFailedPrecondition, "upgrade it");
    wire::PeerHello stranger = hello_of("stranger");
    stranger.set_uuid(cluster_.context().new_uuid());
    expect_refusal("a stranger of format 1", stranger, kFailedPrecondition, "no member any more");
    stranger.mutable_newcomer()->set_joins(true);
    send_wrong_heartbeats(stranger);
  }

  /// The members run a program that cannot change members or hand over.
  void play_with_format_1() const {
    const std::string& other = cluster_.member(1).setup().name;
    wire::Request request;
    request.mutable_transfer_leadership();
    cluster_.expect_words(
        "the answer to a transfer",
        answer_to(request).leadership_transferred().error(),
        other + " runs an older program");
    request.mutable_remove_member()->set_name(other);
    cluster_.expect_words(
        "the answer to a removal",
        answer_to(request).member_removed().error(),
        other + " runs an older program");
    expect_refusal("an unlisted member", hello_of("t9"), kFailedPrecondition, "not in the list");
    wire::PeerHello listed = hello_of(other);
    expect_refusal("a listed member", listed, kOk, "");
    listed.set_to(actors::id_of("t9").value());
    expect_refusal("a call for another member", listed, kFailedPrecondition, "lists of members");
    recover_format_1();
  }

  void keep_silent() const {
    plain_connections silent{cluster_};
    for (std::size_t i = 0; i < actors::acceptor_limits{}.awaiting_hello_max; ++i)
      silent.open({});
    cluster_.context().wait(100 * millisecond);
    const promise<void> answered;
    const auto next = cluster_.dial();
    next->ask(ping(), [answered](const auto& answer) { answered.set(answer.status()); });
    cluster_.context().wait(100 * millisecond);
    cluster_.expect("connections without a hello are limited", !answered.get_future().is_ready());
    silent.close_one();
    cluster_.context().wait(100 * millisecond);
    cluster_.expect("the next connection takes a free place", answered.get_future().is_ready());
    cluster_.value_of("its ping", answered.get_future());
  }

 private:
  using enum absl::StatusCode;

  [[nodiscard]] static wire::Request ping() {
    wire::Request request;
    request.mutable_ping();
    return request;
  }
  [[nodiscard]] wire::Response answer_to(const wire::Request& request) const {
    return cluster_.ask(request).value_or(wire::Response{});
  }
  [[nodiscard]] absl::Status refusal_of(std::string frames) const {
    plain_connections connection{cluster_};
    connection.open(std::move(frames));
    cluster_.context().wait(100 * millisecond);
    return connection.refusal();
  }

  void send_wrong_requests() const {
    cluster_.expect_error(
        "an unknown request", cluster_.ask(wire::Request{}).status(), kUnimplemented, "newer");
    wire::Request request;
    request.mutable_open_session()->set_token(std::string(actors::token_bytes_max + 1, 't'));
    cluster_.expect_error(
        "a long token", cluster_.ask(request).status(), kInvalidArgument, "limit");
    std::string frames;
    net::append_message_frame(frames, net::frame_type::client_hello, wire::ClientHello{});
    net::append_frame(frames, net::frame_type::requests, "\x0a\x7f");
    cluster_.expect_error("a cut request", refusal_of(frames), kInvalidArgument, "malformed");
    request.mutable_query()->set_id(7);
    request.mutable_query()->set_query("\xff");
    const auto connection = cluster_.dial();
    const auto answer = cluster_.ask(*connection, request).value_or(wire::Response{});
    const wire::QueryReply& reply = answer.query_reply();
    cluster_.expect_text(
        "the reply to a malformed query",
        absl::StrCat(reply.id(), " ", reply.code(), " ", reply.error()),
        "7 3 malformed query");
    cluster_.expect_ok("the next request", cluster_.ask(*connection, ping()).status());
  }

  void send_too_many_requests() const {
    wire::Request request;
    request.mutable_status();
    const auto connection = cluster_.dial();
    for (unsigned i = 0; i < actors::statuses_max; ++i)
      connection->ask(request, [](const auto&) {});
    cluster_.expect_error(
        "one request too many",
        cluster_.ask(*connection, request).status(),
        kResourceExhausted,
        "too much at once");
  }

  /// Protobuf allows any order of fields, so clients in other languages may write another one.
  void send_command_in_another_order() const {
    const std::uint64_t session =
        answer_to(open_request("token", 60'000)).session_opened().session();
    const auto connection = cluster_.dial();
    cluster_.expect_ok("attach", cluster_.ask(*connection, attach_request(session, 0)).status());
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
    cluster_.expect_ok("the command", cluster_.ask(*connection, request).status());
    const counter number{cluster_.connect(), "number"};
    cluster_.expect("any order of fields is read", cluster_.value_of("get", number.get()) == 5);
  }

  /// The recovered cluster has no older program among its members.
  void recover_format_1() const {
    const auto media = cluster_.leader().media().copy_of_media();
    const actors::recovered_cluster as{cluster_.context().new_uuid(), index_t{1'000}};
    cluster_.expect_ok(
        "a recovery",
        actors::recover_directory(*media, data_directory, resources::builtin_machines(), as));
    media->complete_syncs();
    const auto log = recover_copy(*media, nullptr);
    cluster_.expect(
        "a recovered cluster has all types",
        log.ok()
            && log->recovered.start.members.features.contains(actors::feature_of_type("queue")));
  }

  /// As a program sends it that knows only format 1.
  [[nodiscard]] wire::PeerHello hello_of(const std::string& name) const {
    wire::PeerHello hello;
    hello.set_cluster(cluster_.leader().setup().cluster);
    hello.set_name(name);
    hello.set_from(actors::id_of(name).value());
    hello.set_to(cluster_.status().id);
    return hello;
  }
  [[nodiscard]] static std::string frame_of(const wire::PeerHello& hello) {
    std::string frame;
    net::append_message_frame(frame, net::frame_type::peer_hello, hello);
    return frame;
  }
  void expect_refusal(
      const char* what,
      const wire::PeerHello& hello,
      absl::StatusCode code,
      const char* words) const {
    cluster_.expect_error(what, refusal_of(frame_of(hello)), code, words);
  }

  void send_wrong_heartbeats(const wire::PeerHello& hello) const {
    const auto heartbeat = [&hello](std::uint64_t term) {
      std::string frames = frame_of(hello);
      wire::RaftMessage message;
      message.mutable_heartbeat()->set_term(term);
      net::append_message_frame(frames, net::frame_type::raft_message, message);
      return frames;
    };
    const std::uint64_t term = cluster_.status().term;
    cluster_.expect_error(
        "the highest term", refusal_of(heartbeat(~std::uint64_t{0})), kInvalidArgument, "term");
    refusal_of(heartbeat(term)).IgnoreError();  // the newcomer has no features
    cluster_.expect_logged(cluster_.leader(), "not listening to");
    const member_status now = cluster_.status();
    cluster_.expect("wrong messages change nothing", now.role == "leader" && now.term == term);
  }

  drill_cluster& cluster_;
};

}  // namespace

void run_request_drill(operator_context& context, prng chance) {
  if (chance.chance(1, 3)) return run_peer_drill(context, chance);
  const auto with_old_program = [](actors::replica_setup& setup) {
    setup.withheld = {actors::feature_format_2, actors::feature_takes_over};
  };
  drill_cluster cluster{context};
  const request_drill drill{cluster};
  if (chance.chance(1, 3)) {
    if (cluster.found(2, with_old_program)) drill.play_with_format_1();
  } else if (cluster.found(1)) {
    chance.chance(1, 4) ? drill.keep_silent() : drill.play_with_format_2();
  }
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
// A script takes the place of the leader, and sends a follower what faulty programs send,
// and messages in orders that are rare otherwise.
#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/peer_hello.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"
#include "resources/counter/counter.hpp"

#include "instrumentation/planted.hpp"
#include "raft/core/configuration.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "tests/sim/drills/drill.hpp"
#include <gtest/gtest-spi.h>

namespace atomix::sim::peer_test {
namespace {

/// Listens at the address of a member that has ended, and calls another member.
class scripted_peer final : private net::connection_handler {
 public:
  scripted_peer(const side_cluster& cluster, net::address own)
      : network_(*cluster.context().actor_world().network), own_(std::move(own)) {
    EXPECT_TRUE(is_ok(network_.listen(own_, *this).status()));
  }
  ~scripted_peer() override {
    network_.stop_listening(own_);
    for (const net::connection_id connection : open_)
      network_.close(connection);
  }

  /// Later frames use this connection.
  void call(const actors::replica_setup& to, const actors::peer_hello& as) {
    refusal_ = absl::OkStatus();
    calling_ = network_.dial(to.listen, *this);
    open_.push_back(calling_);
    wire::PeerHello hello;
    actors::write(as, hello);
    hello.set_cluster(to.cluster);
    hello.set_program("0.13.0");
    send(net::frame_type::peer_hello, hello);
  }
  template <class Message>
  void send(net::frame_type type, const Message& message) {
    std::string frame;
    net::append_message_frame(frame, type, message);
    network_.send(calling_, std::move(frame));
  }
  void send(const raft::message& message) {
    std::string frame;
    net::append_raft_frame(frame, message);
    network_.send(calling_, std::move(frame));
  }

  /// Of the last call. Ok if there is none.
  [[nodiscard]] const absl::Status& refusal() const { return refusal_; }
  [[nodiscard]] bool is_called() const { return is_called_; }
  [[nodiscard]] std::size_t snapshot_requests() const { return snapshot_requests_; }
  [[nodiscard]] index_t acknowledged() const { return acknowledged_; }

 private:
  void opened(net::connection_id connection, const std::string&) override {
    if (!std::ranges::contains(open_, connection)) open_.push_back(connection);
  }
  void received(net::connection_id, std::vector<net::frame> frames) override {
    for (const net::frame& f : frames)
      note(f);
  }
  void closed(net::connection_id, const absl::Status&) override {}

  void note(const net::frame& f) {
    is_called_ = is_called_ || f.type == net::frame_type::peer_hello;
    if (f.type == net::frame_type::snapshot_request) ++snapshot_requests_;
    if (f.type == net::frame_type::refusal) {
      if (const auto said = actors::parse<wire::Refusal>(f))
        refusal_ = actors::status_from_wire(said->code(), said->message());
    }
    if (f.type != net::frame_type::raft_message) return;
    const auto message = net::decode_raft_message(f.payload);
    const auto* reply = message.ok() ? std::get_if<raft::append_reply>(&*message) : nullptr;
    if (reply != nullptr && reply->accepted) acknowledged_ = std::max(acknowledged_, reply->index);
  }

  net::transport& network_;
  net::address own_;
  std::vector<net::connection_id> open_;
  net::connection_id calling_;
  absl::Status refusal_;
  bool is_called_ = false;
  std::size_t snapshot_requests_ = 0;
  index_t acknowledged_;
};

class peer_drill : public drill {
 protected:
  peer_drill() : drill(3) {}

  /// Leaves a snapshot at the leader, whose last entries the follower lacks.
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(drill::SetUp());
    follower().end(ending::killed);
    ASSERT_TRUE(succeeds(counter{connect(), "number"}.set(1)));
    const wire::SnapshotPart whole = ask_for_snapshot();
    const std::string path = data_path(raft::snapshot_name(index_t{whole.index()}));
    const auto facts = raft::check_snapshot(leader().media(), path);
    ASSERT_TRUE(is_ok(facts.status()));
    start_ = facts->start;
    file_ = whole.data();
  }

  /// Only the follower runs from now on, and `peer_` is connected to it as its leader.
  void replace_the_leader() {
    leader().end(ending::killed);
    member(2).end(ending::killed);
    peer_.emplace(*this, leader().setup().listen);
    ASSERT_TRUE(follower().start_or_report());
    ASSERT_TRUE(wait_until([this] { return peer_->is_called(); }))
        << "the follower calls its leader";
    call_follower();
  }

  /// As after a change of leader: the follower gets the entries while it waits for the snapshot.
  void overtake_a_snapshot() {
    ASSERT_NO_FATAL_FAILURE(replace_the_leader());
    let_follower_ask();
    raft::entry_id last = follower().view().raft.last;
    while (last.index <= start_.id.index)
      last = append(last, raft::entry_kind::time);
    EXPECT_TRUE(wait_until([&] { return peer_->acknowledged() == last.index; }))
        << "it takes entries";
    send_whole_snapshot();
    EXPECT_TRUE(logs(follower(), "received snapshot"));
    context().wait(200 * millisecond);
    EXPECT_FALSE(contains(follower().log(), "installed snapshot"))
        << "a snapshot that is older than the log is not installed";
    last = append(last, raft::entry_kind::time);
    EXPECT_TRUE(wait_until([&] { return peer_->acknowledged() == last.index; })) << "it goes on";
  }

  [[nodiscard]] extra_server& follower() const { return member(1); }
  [[nodiscard]] term_t term() const { return start_.id.term; }

  void call_follower() {
    const actors::replica_setup& leader = this->leader().setup();
    actors::peer_hello as;
    as.id = actors::id_of(leader.uuid);
    as.name = leader.name;
    as.uuid = leader.uuid;
    as.address = leader.listen.to_string();
    as.cluster = start_.members.cluster;
    as.is_certain = true;
    as.features = start_.members.features;
    as.configured = start_.configured;
    peer_->call(follower().setup(), as);
  }
  /// Ok if no refusal comes.
  [[nodiscard]] absl::Status await_refusal() const {
    return wait_until([this] { return !peer_->refusal().ok(); }) ? peer_->refusal()
                                                                 : absl::OkStatus();
  }
  /// Also commits the entry.
  raft::entry_id append(raft::entry_id previous, raft::entry_kind kind, std::string data = {}) {
    const raft::entry_id id{term(), previous.index.next()};
    raft::append_request request;
    request.term = term();
    request.previous = previous;
    request.commit = id.index;
    request.entries.push_back({id, kind, start_.time, shared_bytes{std::move(data)}});
    peer_->send(request);
    return id;
  }

  void let_follower_ask() {
    const std::size_t before = peer_->snapshot_requests();
    peer_->send(raft::log_begins{term(), start_.id});
    EXPECT_TRUE(wait_until([&] { return peer_->snapshot_requests() > before; }))
        << "the follower asks";
  }

  void let_follower_install_snapshot() {
    let_follower_ask();
    send_whole_snapshot();
    EXPECT_TRUE(logs(follower(), absl::StrCat("installed snapshot ", start_.id.index.value())));
  }
  void send_whole_snapshot() {
    wire::SnapshotPart part;
    part.set_index(start_.id.index.value());
    part.set_size(file_.size());
    part.set_part_bytes(static_cast<std::uint32_t>(file_.size()));
    peer_->send(net::frame_type::snapshot_part, part);  // the first answer has no data
    part.set_data(file_);
    peer_->send(net::frame_type::snapshot_part, part);
  }

  raft::log_start start_;  // of the snapshot
  std::string file_;
  std::optional<scripted_peer> peer_;
};

// A server that holds entries, and neither is a member nor asks to join, was removed.
TEST_P(peer_drill, a_removed_newcomer_is_refused) {
  actors::peer_hello as;
  as.uuid = context().new_uuid();
  as.id = actors::id_of(as.uuid);
  as.name = "t9";
  const net::address own = context().new_address();
  as.address = own.to_string();
  as.features = start_.members.features;
  as.is_new.emplace().is_blank = false;
  scripted_peer peer{*this, own};
  peer.call(leader().setup(), as);
  ASSERT_TRUE(wait_until([&peer] { return !peer.refusal().ok(); }))
      << "a removed newcomer is refused";
  EXPECT_TRUE(is_error(peer.refusal(), kAborted, "t9 was removed"));
}

// The next leader could not send it any entry.
TEST_P(peer_drill, a_replacement_waits_until_every_running_voter_has_reached_it) {
  actors::peer_hello as;
  as.uuid = context().new_uuid();
  as.id = actors::id_of(as.uuid);
  as.name = "t9";
  const net::address own = context().new_address();
  as.address = own.to_string();
  as.features = start_.members.features;
  as.is_new.emplace().joins = true;
  as.is_new->replaces = follower().setup().name;
  as.is_new->reached_by = {actors::id_of(leader().setup().uuid)};
  scripted_peer peer{*this, own};
  peer.call(leader().setup(), as);
  context().wait(3 * second);
  peer.call(leader().setup(), as);
  EXPECT_TRUE(logs(leader(), "because " + member(2).setup().name + " cannot reach it"));
  EXPECT_EQ(status().members.size(), 3) << "it is no member yet";
}

TEST_P(peer_drill, a_follower_refuses_malformed_messages_and_goes_on) {
  ASSERT_NO_FATAL_FAILURE(replace_the_leader());
  peer_->send(raft::log_begins{term(), {}});
  EXPECT_TRUE(is_error(await_refusal(), kInvalidArgument, "behind no entry"));
  call_follower();
  append(start_.id, raft::entry_kind::configuration, raft::encode(start_.members).substr(0, 3));
  EXPECT_TRUE(is_error(await_refusal(), kInvalidArgument, "a configuration cannot be read"));
  call_follower();
  let_follower_install_snapshot();
}

TEST_P(peer_drill, a_follower_asks_again_for_a_snapshot_that_is_refused) {
  ASSERT_NO_FATAL_FAILURE(replace_the_leader());
  let_follower_ask();
  wire::SnapshotPart part;
  part.set_error("The disk is full.");
  peer_->send(net::frame_type::snapshot_part, part);
  EXPECT_TRUE(logs(follower(), "cannot send a snapshot: The disk is full. It is asked again"));
  let_follower_install_snapshot();
}

// The entry arrives before any member refuses the follower.
TEST_P(peer_drill, a_follower_stops_if_its_log_removes_it) {
  ASSERT_NO_FATAL_FAILURE(replace_the_leader());
  let_follower_install_snapshot();
  raft::configuration without = start_.members;
  actors::erase_member(without, actors::id_of(follower().setup().uuid));
  append(start_.id, raft::entry_kind::configuration, raft::encode(without));
  ASSERT_TRUE(wait_until([this] { return !follower().is_running(); })) << "a removed member stops";
  EXPECT_TRUE(is_error(follower().failure(), kFailedPrecondition, "removed"));
}

// The follower gets a new id while a reply waits for its disk.
TEST_P(peer_drill, a_follower_that_gets_a_new_id_drops_its_waiting_replies) {
  ASSERT_NO_FATAL_FAILURE(replace_the_leader());
  let_follower_install_snapshot();
  const raft::entry_id first = append(start_.id, raft::entry_kind::time);
  ASSERT_TRUE(wait_until([&] { return peer_->acknowledged() == first.index; }))
      << "an entry is acknowledged";
  follower().manner().sync_takes = 2 * second;
  const raft::entry_id pending = append(first, raft::entry_kind::time);
  raft::heartbeat beat;
  beat.term = term();
  beat.commit = pending.index.next();
  peer_->send(beat);
  EXPECT_TRUE(logs(follower(), "lacks entries that it has acknowledged"));
  context().wait(3 * second);
  EXPECT_EQ(peer_->acknowledged(), first.index) << "a new member sends no reply of the old one";
}

TEST_P(peer_drill, a_follower_ignores_a_snapshot_that_its_log_has_overtaken) {
  overtake_a_snapshot();
}

TEST_P(peer_drill, the_planted_bug_that_installs_an_older_snapshot_is_found) {
  ::testing::TestPartResultArray failures;
  {
    const ::testing::ScopedFakeTestPartResultReporter intercept{&failures};
    plant(bug::old_snapshot_installed);
    overtake_a_snapshot();
    plant(bug::none);
  }
  ASSERT_GT(failures.size(), 0);
  EXPECT_TRUE(contains(failures.GetTestPartResult(0).message(), "older than the log"));
}

INSTANTIATE_TEST_SUITE_P(seeds, peer_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::peer_test

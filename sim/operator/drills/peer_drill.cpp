// SPDX-License-Identifier: Apache-2.0
// A script takes the place of the leader, and sends a follower what older or faulty programs send,
// and messages in orders that are rare otherwise.
#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/peer_hello.hpp"
#include "sim/disk/whole_files.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"
#include "resources/counter/counter.hpp"

#include "raft/core/configuration.hpp"
#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::sim {
namespace {

/// Listens at the address of a member that has ended, and calls another member.
class scripted_peer final : private net::connection_handler {
 public:
  scripted_peer(const drill_cluster& cluster, net::address own)
      : network_(*cluster.context().actor_world().network), own_(std::move(own)) {
    cluster.expect_ok("listening", network_.listen(own_, *this).status());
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
    if (std::ranges::find(open_, connection) == open_.end()) open_.push_back(connection);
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

class peer_drill {
 public:
  /// Requires: `file` is the leader's snapshot that ends with `start`. The follower lacks its last
  /// entries. No member runs.
  peer_drill(drill_cluster& cluster, raft::log_start start, std::string file)
      : cluster_(cluster), start_(std::move(start)), file_(std::move(file)) {}

  void play(bool ends_with_removal) {
    if (!follower().start_or_report()) return;
    cluster_.expect_soon("the follower calls its leader", [this] { return peer_.is_called(); });
    call();
    peer_.send(raft::log_begins{term(), {}});
    expect_refusal("a log that begins behind nothing", "behind no entry");
    call();
    append(start_.id, raft::entry_kind::configuration, raft::encode(start_.members).substr(0, 3));
    expect_refusal("a configuration that is cut off", "a configuration cannot be read");
    call();
    refuse_snapshot();
    send_snapshot_as_older_program();
    ends_with_removal ? remove_by_the_log() : prove_loss_during_a_save();
  }

  /// As after a change of leader: the follower gets the entries while it waits for the snapshot.
  void overtake_a_snapshot() {
    if (!follower().start_or_report()) return;
    cluster_.expect_soon("the follower calls its leader", [this] { return peer_.is_called(); });
    call();
    let_follower_ask();
    raft::entry_id last = follower().view().raft.last;
    while (last.index <= start_.id.index)
      last = append(last, raft::entry_kind::time);
    cluster_.expect_soon("it takes entries", [&] { return peer_.acknowledged() == last.index; });
    send_whole_snapshot();
    cluster_.expect_logged(follower(), "received snapshot");
    cluster_.context().wait(200 * millisecond);
    cluster_.expect(
        "a snapshot that is older than the log is not installed",
        !absl::StrContains(follower().log(), "installed snapshot"));
    last = append(last, raft::entry_kind::time);
    cluster_.expect_soon("it goes on", [&] { return peer_.acknowledged() == last.index; });
  }

 private:
  [[nodiscard]] extra_server& follower() const { return cluster_.member(1); }
  [[nodiscard]] term_t term() const { return start_.id.term; }

  void call() {
    const actors::replica_setup& leader = cluster_.leader().setup();
    actors::peer_hello as;
    as.id = actors::id_of(leader.uuid);
    as.name = leader.name;
    as.uuid = leader.uuid;
    as.address = leader.listen.to_string();
    as.cluster = start_.members.cluster;
    as.is_certain = true;
    as.features = start_.members.features;
    as.configured = start_.configured;
    peer_.call(follower().setup(), as);
  }
  void expect_refusal(const char* what, const char* words) const {
    cluster_.expect_soon("a wrong message is refused", [this] { return !peer_.refusal().ok(); });
    cluster_.expect_error(what, peer_.refusal(), absl::StatusCode::kInvalidArgument, words);
  }
  /// Also commits the entry.
  raft::entry_id append(raft::entry_id previous, raft::entry_kind kind, std::string data = {}) {
    const raft::entry_id id{term(), previous.index.next()};
    raft::append_request request;
    request.term = term();
    request.previous = previous;
    request.commit = id.index;
    request.entries.push_back({id, kind, start_.time, shared_bytes{std::move(data)}});
    peer_.send(request);
    return id;
  }

  void let_follower_ask() {
    const std::size_t before = peer_.snapshot_requests();
    peer_.send(raft::log_begins{term(), start_.id});
    cluster_.expect_soon("the follower asks", [&] { return peer_.snapshot_requests() > before; });
  }

  void refuse_snapshot() {
    let_follower_ask();
    wire::SnapshotPart part;
    part.set_error("The disk is full.");
    peer_.send(net::frame_type::snapshot_part, part);
    cluster_.expect_logged(
        follower(), "cannot send a snapshot: The disk is full. It is asked again");
  }

  /// It answers the first request with data, and names no size of parts.
  void send_snapshot_as_older_program() {
    let_follower_ask();
    send_whole_snapshot();
    cluster_.expect_logged(
        follower(), absl::StrCat("installed snapshot ", start_.id.index.value()));
  }
  void send_whole_snapshot() {
    wire::SnapshotPart part;
    part.set_index(start_.id.index.value());
    part.set_size(file_.size());
    part.set_data(file_);
    peer_.send(net::frame_type::snapshot_part, part);
  }

  /// The entry arrives before any member refuses the follower.
  void remove_by_the_log() {
    raft::configuration without = start_.members;
    actors::erase_member(without, actors::id_of(follower().setup().uuid));
    append(start_.id, raft::entry_kind::configuration, raft::encode(without));
    cluster_.expect_soon("a removed member stops", [this] { return !follower().is_running(); });
    cluster_.expect_error(
        "it", follower().failure(), absl::StatusCode::kFailedPrecondition, "removed");
  }

  /// The follower gets a new id while a reply waits for its disk.
  void prove_loss_during_a_save() {
    const raft::entry_id first = append(start_.id, raft::entry_kind::time);
    cluster_.expect_soon(
        "an entry is acknowledged", [&] { return peer_.acknowledged() == first.index; });
    follower().manner().sync_takes = 2 * second;
    const raft::entry_id pending = append(first, raft::entry_kind::time);
    raft::heartbeat beat;
    beat.term = term();
    beat.commit = pending.index.next();
    peer_.send(beat);
    cluster_.expect_logged(follower(), "lacks entries that it has acknowledged");
    cluster_.context().wait(3 * second);
    cluster_.expect(
        "a new member sends no reply of the old one", peer_.acknowledged() == first.index);
  }

  drill_cluster& cluster_;
  const raft::log_start start_;
  const std::string file_;
  scripted_peer peer_{cluster_, cluster_.leader().setup().listen};
};

/// A server that holds entries, and neither is a member nor asks to join, was removed.
void call_as_removed_newcomer(const drill_cluster& cluster, const raft::configuration& members) {
  actors::peer_hello as;
  as.uuid = cluster.context().new_uuid();
  as.id = actors::id_of(as.uuid);
  as.name = "t9";
  const net::address own = cluster.context().new_address();
  as.address = own.to_string();
  as.features = members.features;
  as.is_new.emplace().is_blank = false;
  scripted_peer peer{cluster, own};
  peer.call(cluster.leader().setup(), as);
  cluster.expect_soon("a removed newcomer is refused", [&peer] { return !peer.refusal().ok(); });
  cluster.expect_error("its call", peer.refusal(), absl::StatusCode::kAborted, "t9 was removed");
}

void with_scripted_leader(operator_context& context, const std::function<void(peer_drill&)>& play) {
  drill_cluster cluster{context};
  if (!cluster.found(3)) return;
  cluster.member(1).end(ending::killed);
  cluster.value_of("set", counter{cluster.connect(), "number"}.set(1));
  const wire::SnapshotPart whole = cluster.ask_for_snapshot();
  const std::string path = data_path(raft::snapshot_name(index_t{whole.index()}));
  const auto facts = raft::check_snapshot(cluster.leader().media(), path);
  if (!facts.ok()) return cluster.expect_ok("the check of the snapshot", facts.status());
  call_as_removed_newcomer(cluster, facts->start.members);
  cluster.leader().end(ending::killed);
  cluster.member(2).end(ending::killed);
  peer_drill drill{cluster, facts->start, whole.data()};
  play(drill);
}

}  // namespace

void run_peer_drill(operator_context& context, prng chance) {
  with_scripted_leader(context, [&](peer_drill& drill) { drill.play(chance.chance(1, 2)); });
  with_scripted_leader(context, [](peer_drill& drill) { drill.overtake_a_snapshot(); });
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/disk_mistakes.hpp"

#include "sim/service/damage/whole_files.hpp"
#include "sim/world/plans/fault_details.hpp"

#include "raft/storage/directory/identity.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <utility>

namespace atomix::sim {
namespace {

index_t last_index_in(const raft::recovered_state& log) {
  return log.entries.empty() ? log.start.id.index : log.entries.back().id.index;
}

}  // namespace

void disk_mistakes::block(const host_pairs& pairs, bool is_blocked) {
  links& paths = context_.network.paths();
  for (const auto& [from, to] : pairs)
    is_blocked ? paths.block(from, to) : paths.unblock(from, to);
}

void disk_mistakes::slow_down_all(const fault& f) {
  cluster& c = context_.cluster;
  const sim_duration sync = c.election_timeout() * (f.detail % 8 + 1) / 4;
  context_.announce(
      f,
      {{}, absl::StrCat("all disks take ", sync / millisecond, " ms for a sync")},
      [&c, before = c.properties().committed()] { return c.properties().committed() != before; });
  context_.set_sync_time(sync);
  context_.world.after(f.duration, process_id{}, [this] { context_.set_sync_time(0); });
}

bool disk_mistakes::can_damage_snapshot() const {
  cluster& c = context_.cluster;
  if (!context_.is_settled() || !c.leader() || damaged_.contains(*c.leader())) return false;
  return !raft::snapshots_among(data_files(c.disk_of(*c.leader()))).empty();
}

void disk_mistakes::damage_snapshot_now(const fault& f) {
  cluster& c = context_.cluster;
  const std::size_t leader = *c.leader();
  if (context_.damage_snapshot_of(leader, prng{f.start + f.detail}).empty()) return;
  damaged_.insert(leader);
  const std::size_t follower = (leader + 1 + f.target % (c.replicas() - 1)) % c.replicas();
  context_.announce(
      f,
      {{c.host_of_replica(leader)},
       absl::StrCat("has a damaged snapshot; n", follower + 1, " has an empty disk")},
      [&c] { return c.can_spare_one(); });
  c.end(follower, ending::killed);
  c.empty_disk(follower);
  c.start_again(follower);
}

void disk_mistakes::damage_snapshot(const fault& f) {
  context_.when(
      [this] { return can_damage_snapshot(); },
      f.start + f.duration,
      [this, f] { damage_snapshot_now(f); });
}

void disk_mistakes::damage_snapshot_at_rest(const fault& f) {
  cluster& c = context_.cluster;
  if (!can_damage_snapshot()) return;
  damage_snapshot_now(f);
  if (context_.wait_until([&c] { return c.can_spare_one(); }, 30 * second)) return;
  context_.report(
      "liveness", "a member does not catch up while the leader's snapshot is damaged", "replicas");
}

/// Whether the replica has acknowledged entries after `than` to the current leader. If it loses
/// them, the next heartbeat reveals that.
bool disk_mistakes::has_acknowledged_more(std::size_t replica, index_t than) const {
  cluster& c = context_.cluster;
  const auto leader = c.leader();
  if (!leader || *leader == replica) return false;
  const raft::status& leading = c.actors_of(*leader)->view().raft;
  const promised& given = c.properties().given().of(c.number_of(replica));
  return given.ack_term == leading.state.term && given.acked.index > than && leading.commit > than
         && leading.successor.is_none();
}

void disk_mistakes::put_back(const fault& f) {
  cluster& c = context_.cluster;
  std::size_t replica = f.target % c.replicas();
  if (c.leader() == replica) replica = (replica + 1) % c.replicas();
  const auto held = recover_copy(c.disk_of(replica));
  if (!held.ok() || c.is_put_back(replica) || last_index_in(held->recovered).is_none()) return;
  const auto image = std::shared_ptr<disk>{c.disk_of(replica).copy_of_media()};
  // A member that is being repaired has its new number before its disk has.
  const auto owner = raft::read_identity(*image, data_directory).value_or(std::nullopt);
  if (!owner
      || (actors::id_of(owner->uuid) != c.number_of(replica)
          && actors::id_of(owner->node) != c.number_of(replica)))
    return;
  const auto can_act =
      [this, &c, replica, number = c.number_of(replica), last = last_index_in(held->recovered)] {
        return context_.is_settled() && c.number_of(replica) == number
               && has_acknowledged_more(replica, last);
      };
  context_.world.after(f.duration / 4, process_id{}, [=, this] {
    context_.when(can_act, f.start + f.duration, [=, this] {
      start_image(f, replica, image->copy_of_media());
    });
  });
}

void disk_mistakes::start_image(const fault& f, std::size_t replica, std::unique_ptr<disk> image) {
  cluster& c = context_.cluster;
  const std::size_t leader = *c.leader();
  context_.announce(
      f,
      {{c.host_of_replica(replica)}, "starts from an earlier image of its disk"},
      [&c, replica, before = c.number_of(replica)] { return c.number_of(replica) != before; });
  image_ = {replica, c.number_of(leader), c.actors_of(leader)->view().raft.state.term, {}};
  for (std::size_t other = 0; other < c.replicas(); ++other) {
    if (other == replica || other == leader) continue;
    image_->blocked.emplace_back(c.host_of_replica(replica), c.host_of_replica(other));
    image_->blocked.emplace_back(c.host_of_replica(other), c.host_of_replica(replica));
  }
  block(image_->blocked, true);
  c.reserve_members(true);
  c.end(replica, is_first_variant(f) ? ending::killed : ending::power_loss);
  c.put_back(replica, std::move(image));
  c.start_again(replica);
}

void disk_mistakes::stepped(const raft::status& now) {
  if (!image_ || image_->is_ending) return;
  const bool leads = now.role == raft::role_name::leader;
  const bool stays = now.self == image_->leader
                         ? leads && now.state.term == image_->term && now.successor.is_none()
                         : !leads || now.state.term < image_->term;
  if (stays && context_.cluster.is_put_back(image_->replica)) return;
  image_->is_ending = true;
  context_.world.after(0, process_id{}, [this] { end_image(); });
}

void disk_mistakes::end_image() {
  cluster& c = context_.cluster;
  const earlier_image ended = *std::exchange(image_, std::nullopt);
  if (c.is_put_back(ended.replica)) {
    c.end(ended.replica, ending::killed);
    c.undo_put_back(ended.replica);
    c.start_again(ended.replica);
  }
  block(ended.blocked, false);
  c.reserve_members(false);
}

void disk_mistakes::empty_founder(const fault& f) {
  cluster& c = context_.cluster;
  const std::size_t replica = f.target % c.replicas();
  // The replica will know only its own address, so the others must know that address.
  const auto can_act = [this, &c, replica] {
    return context_.is_settled()
           && c.properties().committed_under().members.at(c.number_of(replica)).address
                  == c.members()[replica].address.to_string();
  };
  context_.when(can_act, f.start + f.duration / 2, [this, &c, replica, f] {
    const bool is_forbidden = is_first_variant(f);
    context_.announce(
        f,
        {{c.host_of_replica(replica)},
         absl::Substitute(
             "starts with an empty disk and only itself in its list of members, $0 "
             "--no-new-cluster",
             is_forbidden ? "with" : "without")},
        [&c] { return c.can_spare_one(); });
    c.end(replica, ending::killed);
    c.empty_disk(replica);
    c.list_only_itself(replica);
    is_forbidden ? c.start_again(replica) : found_second_cluster(replica);
  });
}

/// The founder must stop by itself, and stay stopped; then the operator starts it correctly.
/// Clients that know their cluster must not use it. Those that accept any cluster are kept away:
/// nothing tells them which one is the right one.
void disk_mistakes::found_second_cluster(std::size_t replica) {
  cluster& c = context_.cluster;
  const actors::member& self = c.members()[replica];
  std::set<host_id> clients;
  for (std::size_t i = 0; i < c.clients(); ++i)
    clients.insert(c.host_of_client(i));
  // The administrator of the access rules is a client too, on the operator's host.
  if (c.options().access_rules != 0) clients.insert(context_.host());
  c.hold(replica, true);
  actors::replica_setup setup = c.setup_for(self);
  setup.members = {self};
  founder_ = std::make_unique<extra_server>(context_, setup, context_.new_disk());
  if (!founder_->start_or_report()) return;
  context_.cluster.traffic().keep_newcomers_from(founder_->id(), std::move(clients));
  const auto has_stopped = [this] {
    return !founder_->is_running();
  };
  context_.when(has_stopped, ~sim_time{0}, [this, &c, replica] {
    if (founder_->start().ok()) {
      context_.report("one cluster", "starts its second cluster again", c.host_of(replica).name());
    }
    founder_.reset();
    c.hold(replica, false);
    c.start_again(replica);
  });
}

}  // namespace atomix::sim

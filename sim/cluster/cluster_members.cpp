// SPDX-License-Identifier: Apache-2.0
// Who the replicas are, to begin with, and those that leave, come back as others, or move.
#include "actors/rules/peer_hello.hpp"
#include "sim/cluster/cluster.hpp"
#include "sim/recording/recorder.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

/// A log of format 1 knows its members by their names.
void cluster::know(replica_machine& m) {
  know_as(m, actors::id_of(m.format == 1 ? m.name : m.uuid));
}

void cluster::know_as(replica_machine& m, node_id number) {
  m.number = number;
  m.observer->follow(number);
  numbers_[m.number] = m.host;
  properties_.add_node(m.number, m.name, m.host);
  audit_.add_node(m.number, m.name, *m.media);
}

/// What the disks hold when the run begins.
void cluster::set_up() {
  if (options_.blank != 0) return;
  std::vector<cluster_age::founder> founders;
  for (const auto& m : replicas_) {
    const std::string address = members_[m->host].address.to_string();
    founders.push_back({m->number, {m->uuid, m->name, address}});
  }
  raft::configuration first =
      cluster_age::first_configuration(founders, machines_, options_.sessions);
  if (options_.older_programs != 0) {
    for (const std::string& feature : newest_features())
      first.features.erase(feature);
  }
  for (const auto& m : replicas_)
    options_.before.leave_on(*m->media, log_options_of(*m), first);
}

bool cluster::can_spare_one() const {
  const raft::configuration& now = properties_.committed_under();
  return replicas_.size() >= 3 && !are_members_reserved_ && now.outgoing.empty()
         && now.learners.empty() && now.voters.size() == replicas_.size()
         && std::all_of(replicas_.begin(), replicas_.end(), [&](const auto& m) {
              const bool knows_it = properties_.applied_by(m->number) >= properties_.committed_by();
              return now.voters.contains(m->number) && knows_it && !m->harm && !m->lost
                     && !m->leaves_cluster;
            });
}

void cluster::empty_disk(std::size_t replica) {
  replica_machine& m = *replicas_[replica];
  ATOMIX_CHECK(m.life == nullptr, "disks are changed while the machine is off");
  properties_.gone(m.number);
  emptied_.push_back(std::exchange(m.media, nullptr));
  const std::size_t number = emptied_.size();
  m.media = std::make_unique<disk>(world_.chance_for(absl::StrFormat("new media %d", number)));
  m.uuid = absl::StrFormat("00000000-0000-4000-9%03d-%012d", number, m.host);
  m.format = raft::format_with_members;
  m.lists_only_itself = false;
  know(m);
}

void cluster::list_only_itself(std::size_t replica) {
  replicas_[replica]->lists_only_itself = true;
  replicas_[replica]->observer->mute_if_founding(
      [this] { network_.expect_refusals(world_.running()); });
}

void cluster::put_back(std::size_t replica, std::unique_ptr<disk> image) {
  replica_machine& m = *replicas_[replica];
  ATOMIX_CHECK(m.life == nullptr, "disks are changed while the machine is off");
  m.real_media = std::exchange(m.media, std::move(image));
  m.observer->mute();
}

void cluster::undo_put_back(std::size_t replica) {
  replica_machine& m = *replicas_[replica];
  ATOMIX_CHECK(m.life == nullptr, "disks are changed while the machine is off");
  emptied_.push_back(std::exchange(m.media, std::move(m.real_media)));
  m.observer->follow(m.number);
}

/// To the checks it is a new member, as after an emptied disk.
void cluster::renumber(std::size_t replica, node_id number) {
  replica_machine& m = *replicas_[replica];
  if (m.real_media == nullptr) {
    findings_.add(
        "acknowledged entries stay",
        "replaces itself for lost entries, though its disk was not put back",
        m.name);
  } else {
    emptied_.push_back(std::move(m.real_media));
  }
  properties_.gone(m.number);
  know_as(m, number);
  properties_.restarted(number);
}

void cluster::remove_member(std::size_t replica, sim_duration away) {
  const auto leading = leader();
  if (!leading) return;
  replica_machine& m = *replicas_[replica];
  m.leaves_cluster = true;
  m.away = away;
  replicas_[*leading]->actors->remove_member(m.name, [](const absl::Status&) {});
  if (m.format != 1) return;
  if (m.life != nullptr) network_.expect_refusals(m.life->id());
  stop_once_removed(replica, m.number);
}

/// A member whose log is still of format 1 cannot be told from a stranger. It is refused, not told
/// to stop: the operator stops it.
void cluster::stop_once_removed(std::size_t replica, node_id number) {
  world_.after(1 * second, process_id{}, [this, replica, number] {
    if (replicas_[replica]->number != number) return;
    const raft::configuration& now = properties_.committed_under();
    if (!now.cluster.empty() && !now.members.contains(number) && is_running(replica))
      expelled(replica);
    stop_once_removed(replica, number);
  });
}

/// Told from within an actor, as a failure is.
void cluster::expelled(std::size_t replica) {
  const process_id who = replicas_[replica]->life->id();
  world_.after(0, process_id{}, [this, replica, who] {
    replica_machine& m = *replicas_[replica];
    if (m.life == nullptr || m.life->id() != who) return;
    end(replica, ending::killed);
    empty_disk(replica);
    m.leaves_cluster = false;
    m.joins = true;
    world_.after(m.away, process_id{}, [this, replica] { start_again(replica); });
  });
}

/// In order, as an operator does.
void cluster::upgrade_later(std::size_t replica) {
  replica_machine& m = *replicas_[replica];
  const sim_duration wait = m.chance.between(1'000, 20'000) * millisecond;
  world_.after(wait, process_id{}, [this, replica, who = m.life->id()] {
    if (!is_process_of(replica, who)) return;
    end(replica, ending::stopped);
    world_.after(1 * second, process_id{}, [this, replica] { start_again(replica); });
  });
}

bool cluster::may_move(std::size_t replica) const {
  const auto away = std::count_if(members_.begin(), members_.end(), [](const actors::member& m) {
    return m.address.port != member_port;
  });
  return members_[replica].address.port != member_port
         || 2 * static_cast<std::size_t>(away + 1) < members_.size();
}

void cluster::move(std::size_t replica) {
  replicas_[replica]->lists_only_itself = false;
  std::uint16_t& port = members_[replica].address.port;
  port = port == member_port ? member_port + 1 : member_port;
}

}  // namespace atomix::sim

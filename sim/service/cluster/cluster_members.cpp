// SPDX-License-Identifier: Apache-2.0
// The membership of the replicas: their ids and links, removals, new disks and new addresses.
#include "actors/rules/peer_hello.hpp"
#include "sim/service/cluster/cluster.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <ranges>
#include <utility>

namespace atomix::sim {

/// A log of format 1 derives the ids of its members from their names.
void cluster::register_node(replica_state& m) {
  register_node(m, actors::id_of(m.format == 1 ? m.box.name() : m.uuid));
}

void cluster::register_node(replica_state& m, node_id number) {
  m.number = number;
  m.observer->follow(number);
  numbers_[m.number] = m.box.host();
  properties_.add_node(m.number, m.box.name(), m.box.host());
  durability_.add_node(m.number, m.box.name(), *m.media);
}

void cluster::write_first_entries() {
  if (options_.blank != 0) return;
  std::vector<cluster_age::founder> founders;
  for (const auto& m : replicas_) {
    const std::string address = members_[m->box.host()].address.to_string();
    founders.push_back({m->number, {m->uuid, m->box.name(), address}});
  }
  raft::configuration first =
      cluster_age::first_configuration(founders, machines(), options_.sessions);
  for (const std::string& feature : programs_.features_off_at_first())
    first.features.erase(feature);
  for (const auto& m : replicas_)
    options_.before.leave_on(*m->media, log_options_of(*m), first);
}

bool cluster::can_spare_one() const {
  const raft::configuration& now = properties_.committed_under();
  return replicas_.size() >= 3 && !are_members_reserved_ && damage_due_ == 0 && now.outgoing.empty()
         && now.learners.empty() && now.voters.size() == replicas_.size()
         && std::ranges::all_of(replicas_, [&](const auto& m) {
              const bool knows_it = properties_.applied_by(m->number) >= properties_.committed_by();
              return now.voters.contains(m->number) && knows_it && !is_doomed(m->box.host())
                     && !m->leaves_cluster && !m->is_removal_open && !is_repairing(m->box.host());
            });
}

void cluster::empty_disk(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  ATOMIX_CHECK(!m.box.is_running(), "disks are changed while the computer is off");
  properties_.gone(m.number);
  emptied_.push_back(std::exchange(m.media, nullptr));
  const std::size_t number = emptied_.size();
  m.media = std::make_unique<disk>(
      world_.rng_for(absl::StrFormat("new media %d", number)), options_.disks);
  m.uuid = absl::StrFormat("00000000-0000-4000-9%03d-%012d", number, m.box.host());
  m.format = raft::format_with_members;
  m.installed = program_age::newer;
  m.lists_only_itself = false;
  m.replaces.clear();
  register_node(m);
}

/// A directory of format 1 is refused if the list of members has changed.
bool cluster::may_rename() const {
  return can_spare_one() && options_.format_1 == 0 && !are_names_kept_;
}

void cluster::rename(std::size_t replica) {
  empty_disk(replica);
  replica_state& m = *replicas_[replica];
  m.joins = true;
  m.replaces =
      std::exchange(members_[replica].name, absl::StrCat(m.box.name(), "-", emptied_.size()));
}

void cluster::list_only_itself(std::size_t replica) {
  replicas_[replica]->lists_only_itself = true;
  replicas_[replica]->observer->mute_if_founding(
      [this] { traffic_.expect_refusals(world_.running()); });
}

void cluster::put_back(std::size_t replica, std::unique_ptr<disk> image) {
  replica_state& m = *replicas_[replica];
  ATOMIX_CHECK(!m.box.is_running(), "disks are changed while the computer is off");
  m.real_media = std::exchange(m.media, std::move(image));
  m.observer->mute();
}

void cluster::undo_put_back(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  ATOMIX_CHECK(!m.box.is_running(), "disks are changed while the computer is off");
  emptied_.push_back(std::exchange(m.media, std::move(m.real_media)));
  m.observer->follow(m.number);
}

/// The checks treat the replica as a new member, as after an emptied disk.
void cluster::on_renumbered(std::size_t replica, node_id number) {
  replica_state& m = *replicas_[replica];
  // Without this note, a replica that starts before the next scrub rejoins with its first UUID.
  const bool lacks_note =
      m.lost_files.contains(data_path("renewed")) && number == actors::id_of(m.uuid);
  if (lacks_note) count_exempt(conditional::scrubbed_disk);
  const bool was_unreadable = std::exchange(m.starts_unreadable, false);
  const bool is_damaged = lacks_note || m.lacks_file || was_unreadable
                          || (m.had_corruption && has_harmful_corruption(*m.media));
  // An applicant goes on under its old id if a read error passes before it is admitted. One that
  // cannot read the note of its admission does so until a later start can.
  if (was_unreadable || (has_passing_damage(m) && !m.unreadable_numbers.contains(number)))
    m.unreadable_numbers.insert(m.number);
  const bool has_passed = was_unreadable && !m.media->fails_reads() && !has_passing_damage(m);
  count_case(conditional::new_id, has_passed || m.unreadable_numbers.contains(number));
  if (m.unreadable_numbers.contains(number)) {
    sometimes(probe::read_error_passes);
  } else if (m.real_media == nullptr && is_damaged) {
    on_applicant(m);
  } else if (m.real_media == nullptr) {
    findings_.add(
        "acknowledged entries stay",
        "replaces itself for lost entries, though its disk was not put back",
        m.box.name());
  } else {
    emptied_.push_back(std::move(m.real_media));
  }
  properties_.gone(m.number);
  register_node(m, number);
  durability_.set_lacks_file(number, m.lacks_file);
  properties_.restarted(number);
}

void cluster::begin_removal(std::size_t replica, sim_duration away) {
  replica_state& m = *replicas_[replica];
  m.leaves_cluster = m.is_removal_open = true;
  m.away = away;
  if (m.format != 1) return;
  if (m.box.is_running()) traffic_.expect_refusals(m.box.id());
  stop_once_removed(replica, m.number);
}

void cluster::end_removal(std::size_t replica, bool is_refused) {
  replica_state& m = *replicas_[replica];
  m.is_removal_open = false;
  if (!m.leaves_cluster) {  // it has left already, and waits
    m.is_held = false;
    start_after(replica, std::min(m.away, 1 * second));
  }
  if (is_refused) m.leaves_cluster = false;
}

/// A member whose log is still of format 1 looks like an unknown server. It is refused, not told
/// to stop: the operator stops it.
void cluster::stop_once_removed(std::size_t replica, node_id number) {
  world_.after(1 * second, process_id{}, [this, replica, number] {
    if (replicas_[replica]->number != number || !is_leaving(replica)) return;
    const raft::configuration& now = properties_.committed_under();
    if (!now.cluster.empty() && !now.members.contains(number) && is_running(replica))
      on_removed(replica);
    stop_once_removed(replica, number);
  });
}

/// Called within an actor, so the process ends in an event of its own.
void cluster::on_removed(std::size_t replica) {
  after_if_alive(replica, 0, [this, replica] {
    replica_state& m = *replicas_[replica];
    end(replica, ending::killed);
    empty_disk(replica);
    m.leaves_cluster = false;
    m.joins = true;
    m.is_held = m.is_held || m.is_removal_open;
    start_after(replica, m.away);
  });
}

bool cluster::may_move(std::size_t replica) const {
  if (clients_.depends_on(replica)) return false;
  const auto away = std::ranges::count_if(
      members_, [](const actors::member& m) { return m.address.port != member_port; });
  return members_[replica].address.port != member_port
         || 2 * static_cast<std::size_t>(away + 1) < members_.size();
}

void cluster::move(std::size_t replica) {
  replicas_[replica]->lists_only_itself = false;
  replicas_[replica]->has_moved = true;
  std::uint16_t& port = members_[replica].address.port;
  port = port == member_port ? member_port + 1 : member_port;
}

/// Whether the two have a connection that both know of. The notice of a connection may wait in a
/// mailbox for `moment`, and longer after a pause.
bool cluster::are_linked(node_id one, node_id other) const {
  constexpr sim_duration moment = 100 * millisecond;
  if (!numbers_.contains(other)) return false;  // an extra server that the operator started
  const replica_state& m = *replicas_[replica_of(one)];
  // The replica may have a new id.
  if (m.number != one || replicas_[replica_of(other)]->number != other) return false;
  if (world_.now() < moment || !m.box.is_responsive()) return false;
  const host_id here = host_of_replica(replica_of(one));
  const host_id there = host_of_replica(replica_of(other));
  const sim_time then = world_.now() - moment;
  return traffic_.are_linked(here, there, then, other)
         && traffic_.are_linked(there, here, then, one);
}

bool cluster::are_all_linked() const {
  for (const auto& one : replicas_) {
    for (const auto& other : replicas_)
      if (one != other && !are_linked(one->number, other->number)) return false;
  }
  return true;
}

std::string cluster::disconnected_pair() const {
  for (const auto& [one, here] : numbers_) {
    for (const auto& [other, there] : numbers_) {
      const replica_state& m = *replicas_[here];
      if (m.number != one || replicas_[there]->number != other) continue;
      const auto& members = properties_.committed_under().members;
      if (!members.empty() && !(members.contains(one) && members.contains(other))) continue;
      if (one == other || !m.box.is_responsive() || are_linked(one, other)) continue;
      if (traffic_.is_greeting_lost(here, there, other)
          || traffic_.is_greeting_lost(there, here, one))
        continue;
      return absl::StrCat(m.box.name(), " and ", members_[there].name);
    }
  }
  return {};
}

std::vector<net::address> cluster::addresses() const {
  return {std::from_range, members_ | std::views::transform(&actors::member::address)};
}

}  // namespace atomix::sim

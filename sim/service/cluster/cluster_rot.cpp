// SPDX-License-Identifier: Apache-2.0
// Replicas with damaged files, which must mend themselves.
#include "actors/rules/cluster_note.hpp"
#include "sim/service/cluster/cluster.hpp"

#include "instrumentation/probe.hpp"
#include "raft/storage/directory/identity.hpp"

namespace atomix::sim {

bool cluster::can_rejoin(std::size_t replica) const {
  const replica_state& m = *replicas_[replica];
  const auto copy = m.media->copy_of_media();
  const std::string uuid =
      actors::member_notes::owner_of(*copy, data_directory, actors::note::cluster);
  const auto noted = actors::member_notes{*copy, data_directory, uuid}.read(actors::note::cluster);
  const auto known = actors::cluster_note::parse(noted.value_or(actors::note_values{}));
  return known && known->voters >= actors::voters_to_rejoin && !m.media->was_overwritten();
}

std::string cluster::rot_file(std::size_t replica, rot_place where, prng& chance) {
  replica_state& m = *replicas_[replica];
  std::string words = sim::rot_file(*m.media, where, chance);
  m.had_rot = m.had_rot || !words.empty();
  return words;
}

bool cluster::is_mending(std::size_t replica) const {
  const replica_state& m = *replicas_[replica];
  return (m.had_rot && has_harmful_rot(*m.media))
         || (m.actors != nullptr && m.actors->view().damage->is_mending());
}

/// No replica can tell such damage from a torn write, so Raft's assumptions would not hold.
void cluster::excuse_unsealed_rot(replica_state& m) {
  const rot_at_end found = undo_rot_at_end(*m.media);
  if (found == rot_at_end::none) return;
  if (found == rot_at_end::seal_is_ignored || (found == rot_at_end::unsealed && m.has_closed_log)) {
    findings_.add(
        "damage is noticed",
        "takes a damaged record for a torn write, although it had time to seal it",
        m.box.name());
  }
  sometimes(probe::unsealed_damage_excused);
}

void cluster::on_restart(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  excuse_unsealed_rot(m);
  properties_.restarted(m.number);
}

/// The checks go on to read the former member's disk as it was, without the damage.
void cluster::on_applicant(replica_state& m) {
  emptied_.push_back(m.media->copy_of_media());
  durability_.add_node(m.number, m.box.name(), *emptied_.back());
  m.format = raft::format_with_members;
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
// Replicas with damaged files, which must repair themselves.
#include "actors/rules/cluster_note.hpp"
#include "sim/service/cluster/cluster.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/log_damage.hpp"
#include "sim/service/invariants/logged_errors.hpp"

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

std::optional<std::string> cluster::damage_log(
    std::size_t replica, damage_kind how, prng rng, permanence lasts) {
  replica_state& m = *replicas_[replica];
  const auto damage = sim::damage_log(*m.media, how, rng);
  if (!damage) return std::nullopt;
  m.had_corruption = true;
  m.damaged_segment = damage->path;
  m.damage_lasts = lasts;
  if (lasts == permanence::permanent && !can_rejoin(replica)) m.is_doomed = true;
  return damage->words;
}

void cluster::repair_log(std::size_t replica) {
  const replica_state& m = *replicas_[replica];
  if (m.damage_lasts == permanence::temporary) m.media->find_sectors();
}

bool cluster::has_damaged_log(const replica_state& m) {
  return !m.damaged_segment.empty() && m.media->corrupted_files().contains(m.damaged_segment)
         && has_harmful_corruption(*m.media);
}

bool cluster::has_passing_damage(const replica_state& m) {
  return m.damage_lasts == permanence::temporary && has_damaged_log(m);
}

bool cluster::has_lasting_damage(std::size_t replica) const {
  const replica_state& m = *replicas_[replica];
  return m.damage_lasts == permanence::permanent && has_damaged_log(m);
}

/// After permanent damage the replica stays down: no operator replaces it.
void cluster::on_refusal_for_damage(std::size_t replica, const absl::Status& why) {
  replica_state& m = *replicas_[replica];
  log_to_trace(world_, m.box.id())(actors::severity::error, why.ToString());
  if (can_rejoin(replica))
    findings_.add("damage is mended", "stops, but could rejoin: " + why.ToString(), m.box.name());
  if (m.damage_lasts == permanence::temporary) return on_failed(replica);
  m.lost = true;
  world_.after(0, process_id{}, [this, replica] { end(replica, ending::killed); });
}

std::string cluster::corrupt_file(
    std::size_t replica, corruption_place where, prng& rng, index_t after) {
  replica_state& m = *replicas_[replica];
  std::string words = sim::corrupt_file(*m.media, where, rng, after);
  m.had_corruption = m.had_corruption || !words.empty();
  return words;
}

std::optional<file_loss> cluster::lose_file(std::size_t replica, prng& rng) {
  replica_state& m = *replicas_[replica];
  auto loss = sim::lose_file(*m.media, m.has_closed_log, rng);
  if (!loss) return std::nullopt;
  m.had_corruption = m.lacks_file = true;
  m.lost_files.insert(loss->path);
  durability_.set_lacks_file(m.number, true);
  return loss;
}

void cluster::note_scrubbed(std::size_t replica) {
  replicas_[replica]->lost_files.clear();
  note_intact(replica);
}

void cluster::note_intact(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  if (!std::exchange(m.lacks_file, false)) return;
  durability_.set_lacks_file(m.number, false);
  check_disks_soon();
}

actors::log_sink cluster::checked_log_of(const replica_state& m) {
  actors::log_sink to_trace = log_to_trace(world_, m.box.id());
  return [this, &m, to_trace, failed = m.media->counts().failed_writes](
             actors::severity level, const std::string& text) {
    to_trace(level, text);
    if (level != actors::severity::error || !findings_.empty()) return;
    count_checked(conditional::logged_error);
    const bool has_damage =
        m.lacks_file || m.media->fails_reads() || has_harmful_corruption(*m.media);
    if (!is_explained(
            text, {*m.media, m.lost_files, has_damage, m.media->counts().failed_writes != failed}))
      findings_.add("logged errors have causes", "logs: " + text, m.box.name());
  };
}

bool cluster::is_repairing(std::size_t replica) const {
  const replica_state& m = *replicas_[replica];
  return m.lacks_file || m.media->fails_reads()
         || (m.had_corruption && has_harmful_corruption(*m.media))
         || (m.actors != nullptr && m.actors->view().damage->is_repairing());
}

void cluster::note_damage_at_start(replica_state& m) {
  m.starts_unreadable = m.media->fails_reads() || has_passing_damage(m);
  if (has_damaged_log(m)) return;  // later records prove that these bytes were durable
  // No replica can tell unsealed damage from a torn write, so Raft's assumptions would not hold.
  const corruption_at_end found = undo_corruption_at_end(*m.media);
  if (found == corruption_at_end::none) return;
  if (found == corruption_at_end::seal_is_ignored
      || (found == corruption_at_end::unsealed && m.has_closed_log)) {
    findings_.add(
        "damage is noticed",
        "takes a damaged record for a torn write, although it had time to seal it",
        m.box.name());
  }
  sometimes(probe::unsealed_damage_excused);
}

void cluster::on_restart(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  note_damage_at_start(m);
  if (m.lacks_file && damage_in_cache(*m.media).empty() && recover_copy(*m.media).ok())
    note_intact(replica);
  properties_.restarted(m.number);
}

/// The checks go on to read the former member's disk as it was, without the damage.
void cluster::on_applicant(replica_state& m) {
  emptied_.push_back(m.media->copy_of_media());
  durability_.add_node(m.number, m.box.name(), *emptied_.back());
  durability_.set_lacks_file(m.number, m.lacks_file);
  m.format = raft::format_with_members;
}

}  // namespace atomix::sim

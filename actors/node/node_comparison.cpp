// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_comparison.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/rules/hash_frames.hpp"
#include "actors/rules/replica_start.hpp"

#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

std::vector<node_id> comparing_peers(const node_state& s) {
  return s.members->peers.peers_with(*s.core, feature_compares);
}

void request_quiet_round(node_self self) {
  auto& s = self->state;
  if (!s.comparing.has_rested(self->clock().now())) return;
  if (auto round = s.comparison.take_quiet_round(s.parts.compared_bytes))
    self->send(s.actors.applier, hashes_wanted{*std::move(round), {}});
}

std::string difference_text(const node_state& s, const std::vector<node_id>& others) {
  const auto known = s.comparison.differences().find(others.front());
  const std::string names = absl::StrJoin(
      others, " and ", [&s](std::string* out, node_id id) { out->append(s.parts.name_of(id)); });
  return absl::Substitute(
      "the state of resource '$0' on $1 differs from that on $2 after entry $3",
      escaped(known->second.name),
      s.parts.members.name,
      names,
      known->second.index.value());
}

void tell_snapshot_keeper(node_self self) {
  auto& s = self->state;
  const bool differs = !s.comparison.differences().empty();
  if (s.told.update_difference(differs)) self->send(s.actors.snapshots, states_compared{differs});
}

// The note keeps this member from serving after a restart.
void on_outvoted(node_self self, const std::string& finding) {
  auto& s = self->state;
  if (s.comparing.is_outvoted()) return;
  const auto noted = std::make_shared<comparison_timer::note_outcome>();
  s.comparing.on_outvoted(
      self->clock().now(), absl::StrCat(finding, ". ", wrong_state_advice), noted);
  s.parts.notes.write_later(
      *s.parts.disk,
      note::wrong_state,
      {absl::StrReplaceAll(finding, {{"\n", " "}})},
      [noted](const absl::Status& outcome) { *noted = outcome; });
}

void judge_round(
    node_self self, const state_hashes& round, const std::vector<node_id>& newly_different) {
  auto& s = self->state;
  for (const node_id other : newly_different) {
    const std::string text = difference_text(s, {other});
    if (s.parts.observer != nullptr) s.parts.observer->found_difference(s.parts.options.self, text);
    s.parts.log(severity::error, text + ".");
  }
  tell_snapshot_keeper(self);
  const raft::configuration& c = s.core->members();
  // In a joint configuration neither half is a majority by itself.
  if (!c.outgoing.empty() || s.comparison.differences().empty()) return;
  const auto [majority, is_independent] =
      s.comparison.majority_against(round.index, c.voters, round.quiet);
  if (majority.empty() || !s.comparison.differences().contains(majority.front())) return;
  const std::string text = difference_text(s, majority) + ", and these are a majority";
  if (is_independent) return on_outvoted(self, text);
  if (newly_different.empty()) return;
  s.parts.log(
      severity::error,
      text + ". This member goes on, because they may all have their state from one faulty member's "
      "snapshot. Find out which state is right, and make a member with that state the leader. Then empty the data directories of the wrong members one at a time, and start them with --no-new-cluster.");
}

}  // namespace

void compare_with(node_self self, const std::set<node_id>& members) {
  self->state.comparison.keep_only(members);
  self->state.comparison.start_over();
  tell_snapshot_keeper(self);
}

bool stop_if_outvoted(node_self self) {
  const absl::Status why = self->state.comparing.reason_to_stop(self->clock().now());
  if (!why.ok()) fail(self, why);
  return !why.ok();
}

void request_comparison(node_self self) {
  auto& s = self->state;
  if (!s.comparing.take_turn(self->clock().now(), s.parts.compare_every)) return;
  if (s.told.who_leads().leader != s.parts.options.self || comparing_peers(s).empty()) return;
  const std::optional<slice_start> from = s.comparison.take_request();
  if (!from) return request_quiet_round(self);
  log::Entry entry;
  entry.mutable_compare()->set_resource(from->resource);
  entry.mutable_compare()->set_position(from->position);
  entry.mutable_compare()->set_bytes(s.parts.compared_bytes);
  raft::propose in;
  in.proposals.push_back({raft::entry_kind::command, shared_bytes{entry.SerializeAsString()}});
  step(self, std::move(in));
}

void on_own_slice(node_self self, hashed_slice own) {
  auto& s = self->state;
  if (own.hashes.quiet) s.comparing.rest_after(self->clock().now(), own.took);
  std::set<node_id> other_voters = s.core->members().voters;
  other_voters.insert(s.core->members().outgoing.begin(), s.core->members().outgoing.end());
  other_voters.erase(s.parts.options.self);
  const state_hashes told = s.comparison.announce(own, other_voters);
  const std::string frame = frame_of_hashes(told);
  for (const node_id peer : comparing_peers(s))
    self->send(s.actors.peers, peer_frames{peer, frame});
  judge_round(self, told, s.comparison.add_own(std::move(own)));
}

void on_peer_hashes(node_self self, peer_hashes in) {
  auto& s = self->state;
  const std::vector<node_id> peers = comparing_peers(s);
  if (!std::ranges::contains(peers, in.from)) return;
  if (in.said.quiet && in.from == s.told.who_leads().leader)
    self->send(s.actors.applier, hashes_wanted{*in.said.quiet, in.said.index});
  const state_hashes round{.index = in.said.index, .all = {}, .quiet = in.said.quiet};
  judge_round(self, round, s.comparison.add(in.from, std::move(in.said)));
}

std::vector<state_difference> differences_of(const node_state& s) {
  std::vector<state_difference> found;
  for (const auto& [other, d] : s.comparison.differences())
    found.push_back({s.parts.name_of(other), d.name, d.index.value()});
  return found;
}

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file Which actor of a replica takes which messages. Handlers are sorted by frequency: CAF tries
/// one after the other, and each mismatch costs a comparison of names.
#pragma once

#include "actors/messages/messages.hpp"

#include <caf/all.hpp>

namespace atomix::actors {

/// The first message to each actor: the handles of the others.
struct replica_refs;

using log_writer_actor = caf::typed_actor<
    caf::reacts_to<replica_refs>,
    caf::reacts_to<save_order>,
    caf::reacts_to<load_order>,
    caf::reacts_to<write_done>,
    caf::reacts_to<cut_order>,
    caf::reacts_to<write_postponed>,
    caf::reacts_to<write_due>,
    caf::reacts_to<seal_due>,
    caf::reacts_to<closing_order>,
    caf::reacts_to<prepare_done>>;
using peers_actor = caf::typed_actor<
    caf::reacts_to<replica_refs>,
    caf::reacts_to<outbox>,
    caf::reacts_to<redial_due>,
    caf::reacts_to<peer_frames>,
    caf::reacts_to<roster>,
    caf::reacts_to<turn_away>,
    caf::reacts_to<access_guard>,
    caf::reacts_to<connection_opened>,
    caf::reacts_to<inbound>,
    caf::reacts_to<connection_closed>>;
using resource_actor = caf::typed_actor<caf::reacts_to<resource_work>, caf::reacts_to<batch_done>>;
using snapshots_actor = caf::typed_actor<
    caf::reacts_to<replica_refs>,
    caf::reacts_to<roster>,
    caf::reacts_to<snapshot_due>,
    caf::reacts_to<state_encoded>,
    caf::reacts_to<snapshot_written>,
    caf::reacts_to<snapshot_wanted>,
    caf::reacts_to<first_snapshot_wanted>,
    caf::reacts_to<first_snapshot_written>,
    caf::reacts_to<snapshot_said>,
    caf::reacts_to<part_wanted>,
    caf::reacts_to<part_read>,
    caf::reacts_to<part_stored>,
    caf::reacts_to<snapshot_fetched>,
    caf::reacts_to<asker_gone>,
    caf::reacts_to<snapshot_checked>,
    caf::reacts_to<deliveries_due>,
    caf::reacts_to<download_due>,
    caf::reacts_to<states_compared>,
    caf::reacts_to<space_due>,
    caf::reacts_to<space_measured>,
    caf::reacts_to<scrub_due>,
    caf::reacts_to<scrub_step>,
    caf::reacts_to<damage_found>,
    caf::reacts_to<repair_due>,
    caf::reacts_to<segment_left>,
    caf::replies_to<view_request>::with<snapshot_view>>;
using gateway_actor = caf::typed_actor<
    caf::reacts_to<replica_refs>,
    caf::reacts_to<connection_opened>,
    caf::reacts_to<inbound>,
    caf::reacts_to<connection_closed>,
    caf::reacts_to<leadership>,
    caf::reacts_to<read_granted>,
    caf::reacts_to<applied_output>,
    caf::reacts_to<query_answers>,
    caf::reacts_to<handed_over>,
    caf::reacts_to<roster>,
    caf::reacts_to<member_removed>,
    caf::reacts_to<kind_changed>,
    caf::reacts_to<absent_members>,
    caf::reacts_to<lease_due>,
    caf::reacts_to<client_frame>,
    caf::reacts_to<keep_alives_due>,
    caf::reacts_to<access_guard>,
    caf::reacts_to<status_wanted>,
    caf::reacts_to<member_room>,
    caf::reacts_to<turn_ends>>;
using applier_actor = caf::typed_actor<
    caf::reacts_to<replica_refs>,
    caf::reacts_to<committed_entries>,
    caf::reacts_to<resource_results>,
    caf::reacts_to<query_orders>,
    caf::reacts_to<asker_gone>,
    caf::reacts_to<resume_session>,
    caf::reacts_to<number_renewed>,
    caf::reacts_to<leadership>,
    caf::reacts_to<snapshot_plan>,
    caf::reacts_to<encode_state>,
    caf::reacts_to<slice_due>,
    caf::reacts_to<portion_taken>,
    caf::reacts_to<part_encoded>,
    caf::reacts_to<state_installed>,
    caf::reacts_to<load_done>,
    caf::reacts_to<queries_due>,
    caf::reacts_to<runs_due>,
    caf::reacts_to<waits_due>,
    caf::reacts_to<query_done>,
    caf::reacts_to<hashes_wanted>,
    caf::replies_to<view_request>::with<applier_view>>;
using node_actor = caf::typed_actor<
    caf::reacts_to<replica_refs>,
    caf::reacts_to<peer_messages>,
    caf::reacts_to<proposals>,
    caf::reacts_to<read_request>,
    caf::reacts_to<log_saved>,
    caf::reacts_to<log_loaded>,
    caf::reacts_to<log_failed>,
    caf::reacts_to<repair_impossible>,
    caf::reacts_to<applied_upto>,
    caf::reacts_to<peer_down>,
    caf::reacts_to<peer_greeted>,
    caf::reacts_to<expelled>,
    caf::reacts_to<list_agrees>,
    caf::reacts_to<refused_by_member>,
    caf::reacts_to<number_renewed>,
    caf::reacts_to<removal>,
    caf::reacts_to<kind_change>,
    caf::reacts_to<retirement>,
    caf::reacts_to<peer_said>,
    caf::reacts_to<hand_over>,
    caf::reacts_to<snapshot_ready>,
    caf::reacts_to<features_wanted>,
    caf::reacts_to<quota_wanted>,
    caf::reacts_to<balance_wanted>,
    caf::reacts_to<init_wanted>,
    caf::reacts_to<member_room>,
    caf::reacts_to<hashed_slice>,
    caf::reacts_to<peer_hashes>,
    caf::reacts_to<tick_due>,
    caf::reacts_to<turn_ends>,
    caf::replies_to<view_request>::with<node_view>>;

struct replica_refs {
  node_actor node;
  log_writer_actor log_writer;
  peers_actor peers;
  gateway_actor gateway;
  applier_actor applier;
  snapshots_actor snapshots;
  std::shared_ptr<direct_reads> direct = std::make_shared<direct_reads>();
};

}  // namespace atomix::actors

// clang-format off
#define ATOMIX_REPLICA_MESSAGES(X) \
  X(access_guard) X(applied_output) X(applied_upto) X(applier_view) X(asker_gone) \
  X(client_frame) X(committed_entries) X(cut_order) X(deliveries_due) X(encode_state) \
  X(expelled) X(features_wanted) X(hand_over) X(handed_over) X(hashed_slice) X(keep_alives_due) \
  X(leadership) X(load_done) X(load_order) X(log_failed) X(log_loaded) X(log_saved) \
  X(member_removed) X(node_view) X(number_renewed) X(outbox) X(part_encoded) \
  X(part_read) X(part_stored) X(part_wanted) X(peer_down) X(peer_frames) X(peer_greeted) \
  X(peer_hashes) X(peer_messages) X(prepare_done) X(proposals) X(query_answers) X(query_orders) \
  X(read_granted) X(read_request) X(redial_due) X(removal) X(replica_refs) X(queries_due) \
  X(resource_results) X(resource_work) X(resume_session) X(roster) X(save_order) X(slice_due) \
  X(snapshot_checked) X(snapshot_due) X(snapshot_fetched) X(snapshot_plan) X(snapshot_ready) \
  X(snapshot_said) X(snapshot_view) X(snapshot_wanted) X(snapshot_written) X(state_encoded) \
  X(state_installed) X(states_compared) X(status_wanted) X(tick_due) X(turn_away) X(turn_ends) \
  X(view_request) X(write_done) X(batch_done) X(member_room) X(query_done) X(quota_wanted) \
  X(runs_due) X(space_due) X(space_measured) X(write_due) X(write_postponed) X(waits_due) \
  X(balance_wanted) X(hashes_wanted) X(init_wanted) X(first_snapshot_wanted) \
  X(first_snapshot_written) X(list_agrees) X(refused_by_member) \
  X(absent_members) X(kind_change) X(kind_changed) X(lease_due) X(peer_said) X(retirement) \
  X(closing_order) X(damage_found) X(repair_due) X(repair_impossible) X(scrub_due) X(scrub_step) \
  X(seal_due) X(segment_left) X(download_due) X(portion_taken)
// clang-format on
ATOMIX_REPLICA_MESSAGES(ATOMIX_DECLARE_MESSAGE)

// SPDX-License-Identifier: Apache-2.0
/// \file Which actor of a replica takes which messages. Handlers stand in the order of how often
/// they are called: CAF tries one after the other, and each that does not fit costs a comparison of
/// names.
#pragma once

#include "actors/messages.hpp"

#include <caf/all.hpp>

namespace atomix::actors {

/// First message to each: who the others are.
struct colleagues;

using log_writer_actor = caf::typed_actor<
    caf::reacts_to<colleagues>,
    caf::reacts_to<save_order>,
    caf::reacts_to<load_order>,
    caf::reacts_to<write_done>,
    caf::reacts_to<cut_order>,
    caf::reacts_to<prepare_done>>;
using peers_actor = caf::typed_actor<
    caf::reacts_to<colleagues>,
    caf::reacts_to<outbox>,
    caf::reacts_to<redial_due>,
    caf::reacts_to<snapshot_frames>,
    caf::reacts_to<roster>,
    caf::reacts_to<turn_away>,
    caf::reacts_to<access_guard>,
    caf::reacts_to<connection_opened>,
    caf::reacts_to<inbound>,
    caf::reacts_to<connection_closed>>;
using resource_actor =
    caf::typed_actor<caf::reacts_to<resource_work>, caf::reacts_to<resource_queries>>;
using snapshots_actor = caf::typed_actor<
    caf::reacts_to<colleagues>,
    caf::reacts_to<roster>,
    caf::reacts_to<snapshot_due>,
    caf::reacts_to<state_encoded>,
    caf::reacts_to<snapshot_written>,
    caf::reacts_to<snapshot_wanted>,
    caf::reacts_to<snapshot_said>,
    caf::reacts_to<part_wanted>,
    caf::reacts_to<part_read>,
    caf::reacts_to<part_stored>,
    caf::reacts_to<snapshot_fetched>,
    caf::reacts_to<asker_gone>,
    caf::reacts_to<snapshot_checked>,
    caf::reacts_to<deliveries_due>,
    caf::replies_to<view_request>::with<snapshot_view>>;
using gateway_actor = caf::typed_actor<
    caf::reacts_to<colleagues>,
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
    caf::reacts_to<client_frame>,
    caf::reacts_to<keep_alives_due>,
    caf::reacts_to<access_guard>,
    caf::reacts_to<status_wanted>,
    caf::reacts_to<turn_ends>>;
using applier_actor = caf::typed_actor<
    caf::reacts_to<colleagues>,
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
    caf::reacts_to<part_encoded>,
    caf::reacts_to<state_installed>,
    caf::reacts_to<state_loaded>,
    caf::replies_to<view_request>::with<applier_view>>;
using node_actor = caf::typed_actor<
    caf::reacts_to<colleagues>,
    caf::reacts_to<peer_messages>,
    caf::reacts_to<proposals>,
    caf::reacts_to<read_request>,
    caf::reacts_to<log_saved>,
    caf::reacts_to<log_loaded>,
    caf::reacts_to<log_failed>,
    caf::reacts_to<applied_upto>,
    caf::reacts_to<peer_down>,
    caf::reacts_to<peer_greeted>,
    caf::reacts_to<expelled>,
    caf::reacts_to<number_renewed>,
    caf::reacts_to<removal>,
    caf::reacts_to<hand_over>,
    caf::reacts_to<snapshot_ready>,
    caf::reacts_to<tick_due>,
    caf::reacts_to<turn_ends>,
    caf::replies_to<view_request>::with<node_view>>;

struct colleagues {
  node_actor node;
  log_writer_actor log_writer;
  peers_actor peers;
  gateway_actor gateway;
  applier_actor applier;
  snapshots_actor snapshots;
};

}  // namespace atomix::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::peer_messages)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::proposals)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::read_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::log_saved)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::log_loaded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::log_failed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::applied_upto)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::peer_down)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::peer_greeted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::expelled)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::number_renewed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::removal)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::member_removed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::roster)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::turn_away)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::hand_over)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::handed_over)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::tick_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::turn_ends)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::save_order)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::load_order)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::write_done)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::prepare_done)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::colleagues)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::outbox)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::redial_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::connection_opened)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::inbound)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::connection_closed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::keep_alives_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::leadership)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::read_granted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::applied_output)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::query_answers)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::committed_entries)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::resource_results)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::cut_order)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_frames)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::state_encoded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::slice_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::part_encoded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_written)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_wanted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_said)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::part_read)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::part_wanted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::client_frame)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::part_stored)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_fetched)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_checked)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::deliveries_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_ready)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_plan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::encode_state)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::state_installed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::state_loaded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::snapshot_view)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::query_orders)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::asker_gone)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::resume_session)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::resource_work)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::resource_queries)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::view_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::node_view)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::applier_view)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::access_guard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::status_wanted)

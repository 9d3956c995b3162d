// SPDX-License-Identifier: Apache-2.0
/// \file CAF generates about fifty functions for each type of message, in every source that sends
/// it. For the types named here they are compiled once, in mailbox_elements.cpp. A type that is
/// missing here works too: it only takes longer to compile.
#pragma once

#include "actors/interfaces.hpp"

namespace caf {

/// The signature of `make_mailbox_element` for a message that is moved.
template <class Message>
using atomix_maker =
    mailbox_element_ptr(strong_actor_ptr, message_id, mailbox_element::forwarding_stack, Message&&);

extern template atomix_maker<atomix::actors::access_guard> make_mailbox_element;
extern template atomix_maker<atomix::actors::applied_output> make_mailbox_element;
extern template atomix_maker<atomix::actors::applied_upto> make_mailbox_element;
extern template atomix_maker<atomix::actors::applier_view> make_mailbox_element;
extern template atomix_maker<atomix::actors::asker_gone> make_mailbox_element;
extern template atomix_maker<atomix::actors::client_frame> make_mailbox_element;
extern template atomix_maker<atomix::actors::colleagues> make_mailbox_element;
extern template atomix_maker<atomix::actors::committed_entries> make_mailbox_element;
extern template atomix_maker<atomix::actors::connection_closed> make_mailbox_element;
extern template atomix_maker<atomix::actors::connection_opened> make_mailbox_element;
extern template atomix_maker<atomix::actors::cut_order> make_mailbox_element;
extern template atomix_maker<atomix::actors::deliveries_due> make_mailbox_element;
extern template atomix_maker<atomix::actors::encode_state> make_mailbox_element;
extern template atomix_maker<atomix::actors::expelled> make_mailbox_element;
extern template atomix_maker<atomix::actors::hand_over> make_mailbox_element;
extern template atomix_maker<atomix::actors::handed_over> make_mailbox_element;
extern template atomix_maker<atomix::actors::inbound> make_mailbox_element;
extern template atomix_maker<atomix::actors::keep_alives_due> make_mailbox_element;
extern template atomix_maker<atomix::actors::leadership> make_mailbox_element;
extern template atomix_maker<atomix::actors::load_order> make_mailbox_element;
extern template atomix_maker<atomix::actors::log_failed> make_mailbox_element;
extern template atomix_maker<atomix::actors::log_loaded> make_mailbox_element;
extern template atomix_maker<atomix::actors::log_saved> make_mailbox_element;
extern template atomix_maker<atomix::actors::member_removed> make_mailbox_element;
extern template atomix_maker<atomix::actors::node_view> make_mailbox_element;
extern template atomix_maker<atomix::actors::outbox> make_mailbox_element;
extern template atomix_maker<atomix::actors::part_encoded> make_mailbox_element;
extern template atomix_maker<atomix::actors::part_read> make_mailbox_element;
extern template atomix_maker<atomix::actors::part_stored> make_mailbox_element;
extern template atomix_maker<atomix::actors::part_wanted> make_mailbox_element;
extern template atomix_maker<atomix::actors::peer_down> make_mailbox_element;
extern template atomix_maker<atomix::actors::peer_greeted> make_mailbox_element;
extern template atomix_maker<atomix::actors::peer_messages> make_mailbox_element;
extern template atomix_maker<atomix::actors::prepare_done> make_mailbox_element;
extern template atomix_maker<atomix::actors::proposals> make_mailbox_element;
extern template atomix_maker<atomix::actors::query_answers> make_mailbox_element;
extern template atomix_maker<atomix::actors::query_orders> make_mailbox_element;
extern template atomix_maker<atomix::actors::read_granted> make_mailbox_element;
extern template atomix_maker<atomix::actors::read_request> make_mailbox_element;
extern template atomix_maker<atomix::actors::redial_due> make_mailbox_element;
extern template atomix_maker<atomix::actors::removal> make_mailbox_element;
extern template atomix_maker<atomix::actors::resource_queries> make_mailbox_element;
extern template atomix_maker<atomix::actors::resource_results> make_mailbox_element;
extern template atomix_maker<atomix::actors::resource_work> make_mailbox_element;
extern template atomix_maker<atomix::actors::resume_session> make_mailbox_element;
extern template atomix_maker<atomix::actors::roster> make_mailbox_element;
extern template atomix_maker<atomix::actors::save_order> make_mailbox_element;
extern template atomix_maker<atomix::actors::slice_due> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_checked> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_due> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_fetched> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_frames> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_plan> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_ready> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_said> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_view> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_wanted> make_mailbox_element;
extern template atomix_maker<atomix::actors::snapshot_written> make_mailbox_element;
extern template atomix_maker<atomix::actors::state_encoded> make_mailbox_element;
extern template atomix_maker<atomix::actors::state_installed> make_mailbox_element;
extern template atomix_maker<atomix::actors::state_loaded> make_mailbox_element;
extern template atomix_maker<atomix::actors::status_wanted> make_mailbox_element;
extern template atomix_maker<atomix::actors::tick_due> make_mailbox_element;
extern template atomix_maker<atomix::actors::turn_away> make_mailbox_element;
extern template atomix_maker<atomix::actors::turn_ends> make_mailbox_element;
extern template atomix_maker<atomix::actors::view_request> make_mailbox_element;
extern template atomix_maker<atomix::actors::write_done> make_mailbox_element;

}  // namespace caf

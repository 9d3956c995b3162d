// SPDX-License-Identifier: Apache-2.0
/// \file A node that only records what the other actors send it.
#pragma once

#include "actors/assembly/replica_actors.hpp"
#include "actors/messages/interfaces.hpp"

#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>

#include <string>
#include <vector>

namespace atomix::actors {

using words = std::vector<std::string>;

/// Of a member with a log of format 1, as far as it knows alone.
inline roster lone_roster(const std::string& name) {
  roster known;
  known.mine.id = id_of(name);
  known.mine.name = name;
  return known;
}

inline node_actor::behavior_type hearing_node(node_actor::pointer, words* heard) {
  return {
      [](const replica_refs&) {},
      [](const peer_messages&) {},
      [=](const proposals& p) {
        heard->push_back(absl::StrCat(p.commands.size(), " proposed"));
        log::Entry e;
        if (e.ParseFromString(std::string(p.commands.front().view()))
            && e.close_session().let_expire())
          heard->back() += ", that a session may expire";
        if (e.has_keep_alives())
          absl::StrAppend(&heard->back(), ", ", e.keep_alives().sessions_size(), " sessions live");
      },
      [=](const read_request& r) { heard->push_back(absl::StrCat("read ", r.id)); },
      [=](const log_saved& s) {
        heard->push_back(
            absl::StrCat(
                s.orders, " saved, last ", s.last.term.value(), "/", s.last.index.value()));
      },
      [=](const log_loaded& l) {
        heard->push_back(absl::StrCat("loaded ", l.entries.entries.size()));
      },
      [=](const log_failed& f) { heard->push_back(std::string(f.why.message())); },
      [=](const applied_upto& a) {
        for (const session_id session : a.overdue)
          heard->push_back(absl::StrCat("session ", session.value(), " is overdue"));
      },
      [=](const peer_down&) { heard->push_back("lost"); },
      [](const peer_greeted&) {},
      [=](const expelled&) { heard->push_back("expelled"); },
      [](const list_agrees&) {},
      [](const refused_by_member&) {},
      [](const number_renewed&) {},
      [](const removal& order) { order.done(absl::OkStatus()); },
      [](const hand_over& order) { order.done(absl::OkStatus()); },
      [](const snapshot_ready&) {},
      [](const features_wanted&) {},
      [](const quota_wanted&) {},
      [](const balance_wanted&) {},
      [](const init_wanted&) {},
      [](const kind_change&) {},
      [](const retirement&) {},
      [](const peer_said&) {},
      [](const member_room&) {},
      [](const hashed_slice&) {},
      [](const peer_hashes&) {},
      [](const repair_impossible&) {},
      [](const tick_due&) {},
      [](const turn_ends&) {},
      [](const view_request&) { return node_view{}; },
  };
}

}  // namespace atomix::actors

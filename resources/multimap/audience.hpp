// SPDX-License-Identifier: Apache-2.0
/// \file The sessions that listen to a multimap. Part of its replicated state.
///
/// Since version 1 no command makes more events than a session can take. New clients get the
/// removal of many entries as one event. Older ones get an event for each entry, in parts; later
/// events queue behind them.
#pragma once

#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/multimap/multimap.pb.h"
#include "resources/state/large_map.hpp"

#include <cstdint>
#include <set>
#include <string>

namespace atomix::resources::multimap {

class audience {
 public:
  using events = op_list<proto::Added, proto::Removed, proto::Cleared, proto::RemovedMany>;
  /// The timer for sending the next part. No entry uses this key.
  static constexpr timer_key part_timer = 0;

  void add(const commit_context& c, const proto::Listen& op);
  void remove(session_id session, std::uint64_t listener);
  void drop(session_id session);

  template <class Event>
  void publish(commit_context& c, const Event& event) {
    if (!listeners_.empty()) publish_one(c, encode_op<events>(event));
  }
  void publish(commit_context& c, const proto::RemovedMany& all);
  /// Sends the next part of the held events. Called when `part_timer` fires.
  void publish_part(commit_context& c);
  /// Called when the multimap is deleted. Replaces the held events, which will never be sent, with
  /// one `Cleared`.
  void give_up_parts(commit_context& c);

  /// These fields appear in two different places of the machine's `state()`.
  [[nodiscard]] listeners& listed() { return listeners_; }
  [[nodiscard]] auto added_fields() { return since<1>(bulk_readers_, held_, last_held_); }

 private:
  void publish_one(commit_context& c, const std::string& event);
  void publish_bulk(commit_context& c, const proto::RemovedMany& all) const;
  void hold(std::string event);
  void release(commit_context& c, std::uint64_t count);
  [[nodiscard]] bool has_old_readers() const {
    return listeners_.sessions() > bulk_readers_.size();
  }

  listeners listeners_;
  std::set<session_id> bulk_readers_;  // the listeners that accept one event for many removals
  // The events held back for the other listeners, in order.
  large_map<std::uint64_t, std::string> held_;
  std::uint64_t last_held_ = 0;
};

}  // namespace atomix::resources::multimap

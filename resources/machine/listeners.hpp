// SPDX-License-Identifier: Apache-2.0
/// \file The sessions that listen to a machine. Part of its replicated state.
#pragma once

#include "resources/machine/machine.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>

namespace atomix::resources {

/// The sessions that get a machine's events. Name it in the machine's `state()`.
/// Two handles of one session may listen, and one of them stop: so each listener has a number,
/// which its session chose. Removing a listener that was deleted with its resource affects no other
/// one.
class listeners {
 public:
  /// Registers a listener. Adding it twice has no further effect.
  void add(session_id session, std::uint64_t listener) { by_session_[session].insert(listener); }
  /// Removes a listener, if it is there. The session's other listeners stay.
  void remove(session_id session, std::uint64_t listener) {
    const auto found = by_session_.find(session);
    if (found == by_session_.end()) return;
    found->second.erase(listener);
    if (found->second.empty()) by_session_.erase(found);
  }
  /// Removes all listeners of a session that has ended.
  void drop(session_id session) { by_session_.erase(session); }
  /// True if no session listens, so that an event need not be built.
  [[nodiscard]] bool empty() const { return by_session_.empty(); }
  /// The number of sessions with at least one listener.
  [[nodiscard]] std::size_t sessions() const { return by_session_.size(); }
  /// Whether the session has at least one listener.
  [[nodiscard]] bool contains(session_id session) const { return by_session_.contains(session); }

  /// Calls `visit` once for each session, however often it listens, in order.
  template <class Visitor>
  void each_session(Visitor&& visit) const {
    for (const auto& [session, numbers] : by_session_)
      visit(session);
  }
  /// Calls `visit` with the session and the number of each listener, in order.
  template <class Visitor>
  void each_listener(Visitor&& visit) const {
    for (const auto& [session, numbers] : by_session_) {
      for (const std::uint64_t listener : numbers)
        visit(session, listener);
    }
  }
  /// Sends an encoded event once to each listening session.
  void publish(commit_context& context, const std::string& event) const {
    each_session([&](session_id to) { context.publish(to, event); });
  }
  /// Lets snapshots save and load the listeners with their machine.
  auto state() { return std::tie(by_session_); }
  /// For machines that define `walk` in place of `state`.
  void walk(state_walk& walk) const { walk_state(*this, walk); }

 private:
  std::map<session_id, std::set<std::uint64_t>> by_session_;  // no session without a listener
};

/// The listeners of a machine with the list `Events`. Its commands `Listen` and `Unlisten` have a
/// field `listener`.
template <class Events, class Listen, class Unlisten>
class typed_listeners : public listeners {
 public:
  /// Registers the listener for the calling session.
  void apply(const commit_context& c, const Listen& op) { add(c.session(), op.listener()); }
  /// Removes that listener of the calling session.
  void apply(const commit_context& c, const Unlisten& op) { remove(c.session(), op.listener()); }
  /// Encodes `event` once, and only if a session listens.
  template <class Event>
  void publish(commit_context& c, const Event& event) const {
    if (!empty()) listeners::publish(c, encode_op<Events>(event));
  }
};

}  // namespace atomix::resources

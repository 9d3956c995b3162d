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

/// Two handles of one session may listen, and one of them stop: so each listener has a number,
/// which its session chose. Who stops a listener that a deletion took along stops no other one.
class listeners {
 public:
  void add(session_id session, std::uint64_t listener) { wishes_[session].insert(listener); }
  void remove(session_id session, std::uint64_t listener) {
    const auto found = wishes_.find(session);
    if (found == wishes_.end()) return;
    found->second.erase(listener);
    if (found->second.empty()) wishes_.erase(found);
  }
  /// The session ended, with all that it wanted.
  void drop(session_id session) { wishes_.erase(session); }
  [[nodiscard]] bool empty() const { return wishes_.empty(); }
  [[nodiscard]] std::size_t sessions() const { return wishes_.size(); }
  [[nodiscard]] bool contains(session_id session) const { return wishes_.contains(session); }

  /// Calls `visit` once for each session, however often it listens, in order.
  template <class Visitor>
  void each_session(Visitor&& visit) const {
    for (const auto& [session, wish] : wishes_)
      visit(session);
  }
  /// Calls `visit` with the session and the number of each listener, in order.
  template <class Visitor>
  void each_listener(Visitor&& visit) const {
    for (const auto& [session, wish] : wishes_) {
      for (const std::uint64_t listener : wish)
        visit(session, listener);
    }
  }
  void publish(commit_context& context, const std::string& event) const {
    each_session([&](session_id to) { context.publish(to, event); });
  }
  auto state() { return std::tie(wishes_); }
  void walk(state_walk& walk) const { walk_state(*this, walk); }

 private:
  std::map<session_id, std::set<std::uint64_t>> wishes_;  // no session without a listener
};

}  // namespace atomix::resources

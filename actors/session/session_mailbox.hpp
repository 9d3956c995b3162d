// SPDX-License-Identifier: Apache-2.0
/// \file What the actor of a session and the threads of its users share.
#pragma once

#include "net/address.hpp"
#include "resources/handle/invoker.hpp"

#include <absl/status/status.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace atomix::actors {

/// A call on its way from any thread to the session.
struct session_call {
  bool is_query = false;
  resource_name resource;
  std::string operation;
  consistency level = consistency::atomic;
  completion done;
};

/// Tells one listener of states, in order and none twice, whichever threads bring them: who starts
/// to watch is told the present state on his own thread, while the next may be on its way.
struct state_watcher {
  std::mutex mutex;
  std::uint64_t told = 0;  // number of the newest state told
  state_listener listener;
  void tell(std::uint64_t number, session_state state);
};

struct session_mailbox {
  std::mutex mutex;
  std::vector<session_call> calls;
  std::size_t calls_bytes = 0;
  bool calls_queued = false;                                   // a `calls_due` is on its way
  std::vector<std::function<void(const absl::Status&)>> room;  // calls that wait for it
  bool closing = false;                        // `close` was called: calls after it fail
  std::vector<std::function<void()>> closers;  // who called it and wants to hear of the end
  std::uint64_t last_listener = 0;
  std::map<std::string, std::map<listener_id, event_listener>> listeners;
  std::map<listener_id, std::shared_ptr<state_watcher>> watchers;
  bool reopens = false;  // another session follows one that has expired
  session_state state = session_state::connecting;
  std::uint64_t state_number = 1;  // counts states, so that none is told out of turn
  session_id id;
  std::map<net::address, std::string> server_errors;  // why a server could not be used, lately
};

/// No session follows. Under the lock.
[[nodiscard]] bool is_over(const session_mailbox& mailbox);
/// Tells watchers of a state once, unless it is over. Then all listeners are dropped.
void enter_state(session_mailbox& mailbox, session_id id, session_state now);
/// For whom `close` was called. Requires: it is over.
void tell_closers(session_mailbox& mailbox);
/// For calls that come after the end.
[[nodiscard]] absl::Status session_has_ended();

}  // namespace atomix::actors

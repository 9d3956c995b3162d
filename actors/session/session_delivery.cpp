// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_delivery.hpp"

#include "raft/base/probe.hpp"

#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

using event_position = std::map<std::uint64_t, held_event>::iterator;

// Adds nothing to the map: most resources have no listener, and names come from the cluster.
std::vector<event_listener> listeners_of(session_mailbox& mailbox, const std::string& resource) {
  std::vector<event_listener> found;
  const std::lock_guard lock{mailbox.mutex};
  const auto at = mailbox.listeners.find(resource);
  if (at == mailbox.listeners.end()) return found;
  for (const auto& [id, listener] : at->second)
    found.push_back(listener);
  return found;
}

void deliver_event(session_delivery& d, session_mailbox& mailbox, event_position at) {
  const auto event = std::move(at->second);
  d.events.erase(at);
  ++d.event;
  for (const auto& listener : listeners_of(mailbox, event.resource))
    listener(event.index, event.event);
}

void deliver_reply(live_session& live) {
  auto& commands = live.calls.commands;
  auto command = std::move(commands.front());
  commands.pop_front();
  live.calls.bytes -= command.entry.size();
  live.delivered.sequence = command.sequence;
  command.done(std::move(*command.result));
}

// A listener hears of a change before a query shows it. Events may wait for replies that were lost
// with a connection, whereas queries are asked again at once.
bool deliver_answer(session_delivery& d) {
  if (d.answers.empty()) return false;
  if (!d.events.empty() && d.events.begin()->second.index <= d.answers.front().index) {
    sometimes(probe::answer_waits_for_event);
    return false;
  }
  auto answer = std::move(d.answers.front());
  d.answers.pop_front();
  answer.done(std::move(answer.result));
  return true;
}

// The next thing that the user should hear, in the order of the log; false if nothing is ready.
bool deliver_next(live_session& live, session_mailbox& mailbox) {
  auto& d = live.delivered;
  const auto& commands = live.calls.commands;
  const auto e = d.events.find(d.event + 1);
  const bool event_ready = e != d.events.end() && e->second.after_sequence <= d.sequence;
  const bool reply_ready = !commands.empty() && commands.front().result.has_value();
  if (event_ready && (!reply_ready || e->second.index < commands.front().index)) {
    deliver_event(d, mailbox, e);
    return true;
  }
  if (e != d.events.end() && !event_ready) sometimes(probe::event_waits_for_reply);
  if (!reply_ready) return deliver_answer(d);
  deliver_reply(live);
  return true;
}

}  // namespace

void deliver(live_session& live, session_mailbox& mailbox) {
  while (deliver_next(live, mailbox)) {
  }
}

void note_taken(session_delivery& delivered, const std::shared_ptr<callback_queue>& callbacks) {
  const std::uint64_t event = delivered.event;
  if (std::exchange(delivered.noted_event, event) == event) return;
  run_on(callbacks, [taken = delivered.taken_event, event] { *taken = event; });
}

}  // namespace atomix::actors

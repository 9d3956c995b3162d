// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_end.hpp"

#include "actors/session/session_deadlines.hpp"
#include "actors/session/session_link.hpp"
#include "actors/session/session_traffic.hpp"

#include "raft/base/probe.hpp"

#include <utility>

namespace atomix::actors {
namespace {

const char* reason_of(session_state how) {
  return how == session_state::closed
             ? "the session was closed before the answer came"
             : "the session expired before the answer came: the cluster and this client were out "
               "of touch for the session timeout, or its events were not taken";
}

// Answers that were held back for their order come before the end: a handle that hears them after
// it would wait for events that never come.
void deliver_held_answers(live_session& last) {
  for (auto& c : last.calls.commands)
    if (c.result) c.done(std::move(*c.result));
  for (auto& a : last.delivered.answers)
    a.done(std::move(a.result));
}

void fail_unanswered(live_session& last, const absl::Status& why) {
  for (auto& c : last.calls.commands)
    if (!c.result) c.done(c.sent ? unknown_outcome(why) : why);
  for (auto& [number, q] : last.calls.queries)
    q.done(why);
}

/// Calls that have not left this client.
struct unsent_calls {
  std::vector<session_call> calls;
  decltype(session_mailbox::room) wait_for_room;

  void fail(const absl::Status& why) const {
    for (const auto& call : calls)
      call.done(why);
    for (const auto& end : wait_for_room)
      end(why);
  }
};

unsent_calls take_unsent(session_mailbox& mailbox) {
  const std::lock_guard lock{mailbox.mutex};
  mailbox.calls_bytes = 0;
  return {std::exchange(mailbox.calls, {}), std::exchange(mailbox.room, {})};
}

// The live session, if there is one, is over, and so are all calls that were made until now: a
// later one must not take effect where an earlier one failed. Who hears of the end may call again.
void conclude(session_self self, session_state how) {
  auto& s = self->state;
  const session_id id = s.live ? s.live->id : session_id{};
  auto last = std::exchange(s.live, std::nullopt);
  if (last) deliver_held_answers(*last);
  const unsent_calls unsent = take_unsent(*s.mailbox);
  enter_state(*s.mailbox, id, how);
  const absl::Status why = absl::AbortedError(reason_of(how));
  if (last) fail_unanswered(*last, why);
  unsent.fail(why);
}

// Its owner has closed it; this actor may not have read that yet.
bool is_closing(const session_actor_state& s) {
  const std::lock_guard lock{s.mailbox->mutex};
  return s.mailbox->closing;
}

}  // namespace

session_actor_state::~session_actor_state() {
  if (port) caf::anon_send_exit(port, caf::exit_reason::user_shutdown);
  if (mailbox == nullptr) return;
  enter_state(*mailbox, live ? live->id : session_id{}, session_state::closed);
  take_unsent(*mailbox).fail(session_has_ended());
  if (live) {
    const auto lost =
        unknown_outcome(absl::AbortedError("this client was shut down before the answer came"));
    for (auto& c : live->calls.commands)
      c.done(lost);  // also if an answer was held back: nobody knows here what time it is
    for (auto& [number, q] : live->calls.queries)
      q.done(lost);
    for (auto& a : live->delivered.answers)
      a.done(lost);
  }
  tell_closers(*mailbox);
}

bool is_over(const session_actor_state& s) {
  const std::lock_guard lock{s.mailbox->mutex};
  return is_over(*s.mailbox);
}

void publish_state(session_self self, session_state now) {
  const auto& s = self->state;
  enter_state(*s.mailbox, s.live ? s.live->id : session_id{}, now);
}

void suspend(session_self self) {
  if (self->state.live) publish_state(self, session_state::suspended);
}

bool end_if_overdue(session_self self, std::uint64_t now) {
  auto& s = self->state;
  if (now < deadlines::expiry(s) || is_over(s)) return false;
  sometimes(probe::session_gives_itself_up);
  // Answers that were held back for their order come too late as well: a lock that they grant may
  // be another's by now.
  for (auto& c : s.live->calls.commands)
    c.result.reset();
  const auto late = "the answer came, but waited for events until the session expired";
  for (auto& a : s.live->delivered.answers)
    a.result = absl::AbortedError(late);
  expire(self);
  return true;
}

void end(session_self self, session_state how) {
  auto& s = self->state;
  conclude(self, how);
  take_calls(self);
  s.out.Clear();
  if (s.link.phase != link_phase::idle) s.world.network->close(s.link.connection);
  s.link = {};
  tell_closers(*s.mailbox);
  self->quit();
}

void expire(session_self self) {
  auto& s = self->state;
  if (is_closing(s)) return end(self, session_state::closed);
  if (!s.options.reopen) return end(self, session_state::expired);
  conclude(self, session_state::expired);
  if (is_closing(s)) return end(self, session_state::closed);  // by one who heard of the end
  sometimes(probe::session_reopened);
  s.opening = {};
  s.opening.follows_another = true;
  s.search.refused_by.clear();
  publish_state(self, session_state::connecting);
  // What is still on its way here belongs to the session that is over.
  renew_link(self);
  take_calls(self);
}

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier.hpp"
#include "actors/applier/command_view.hpp"

#include "resources/session.pb.h"

#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/log_view.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

/// One entry on its way through the plan.
struct planning {
  applier_self self;
  run_in_flight& run;
  const raft::entry& entry;
  log_time time;  // that sessions go by

  [[nodiscard]] applier_state& state() const { return self->state; }
  [[nodiscard]] index_t index() const { return entry.id.index; }
};

// The log's, and nobody's clock: sessions end at the same entry everywhere.
log_time time_of(applier_self self, const raft::entry& entry) {
  if (!planted(bug::expiry_by_own_clock)) return entry.time;
  const auto now = self->clock().now().time_since_epoch();
  const auto now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  return log_time{static_cast<std::uint64_t>(now_ms)};
}

void give(const planning& p, resource_slot& slot, resources::task what) {
  p.run.busy.insert(slot.number);
  slot.tasks.push_back(std::move(what));
}

// Every resource that the session used learns of its end, at this entry's place in the log.
void end_session(const planning& p, session_id session, bool closed) {
  auto& s = p.state();
  p.run.output.gone.push_back({session, closed});
  const auto used = s.directory.end_session(session);
  if (used.size() > 1) sometimes(probe::session_end_concerns_many);
  for (const auto number : used) {
    give(p, s.slots.at(number), {resources::task_kind::session_closed, p.index(), session, 0, {}});
  }
}

void answer_command(const planning& p, const command_view& c, resources::cached_reply reply) {
  p.state().sessions.complete(c.session, reply);
  p.run.output.replies.push_back({c.session, std::move(reply)});
}

void answer_with(const planning& p, const command_view& c, const absl::Status& status) {
  answer_command(p, c, {c.sequence, p.index(), status.code(), std::string(status.message()), {}});
}

resource_slot& make_resource(
    const planning& p, const command_view& c, std::shared_ptr<resources::machine_host> host) {
  const auto number = p.state().directory.add(std::string(c.resource), std::string(c.type));
  return open_slot(p.self, number, std::move(host));
}

void remove_resource(const planning& p, const command_view& c, resource_slot& slot) {
  auto& s = p.state();
  sometimes(probe::resource_deleted);
  // What the log did to it before this entry still counts: it goes with the end of the run.
  slot.dropped_at = p.index();
  give(p, slot, {resources::task_kind::deleted, p.index(), {}, 0, {}});
  s.directory.remove(slot.number);
  answer_with(p, c, absl::OkStatus());
}

resources::task task_of(const planning& p, command_view& c) {
  return {resources::task_kind::command, p.index(), c.session, c.sequence, std::move(c.operation)};
}

// It answers, and is gone.
void apply_to_temporary(const planning& p, command_view& c, resources::machine_host& host) {
  sometimes(probe::undo_without_resource);
  const std::vector<resources::clock_mark> clock{{p.index(), p.time}};
  auto done = host.run(
      {std::make_shared<const std::vector<resources::clock_mark>>(clock), {task_of(p, c)}});
  auto& reply = done.replies.front();
  answer_command(
      p,
      c,
      {reply.sequence, reply.index, reply.code, std::move(reply.error), std::move(reply.result)});
}

void apply_to(const planning& p, command_view& c, resource_slot& slot) {
  p.state().directory.note_use(slot.number, c.session);
  give(p, slot, task_of(p, c));
}

void apply_to_new(const planning& p, command_view& c) {
  std::shared_ptr<resources::machine_host> host = make_machine(p.state(), std::string(c.type));
  if (host == nullptr) {
    return answer_with(
        p,
        c,
        absl::InvalidArgumentError(absl::StrCat(
            "unknown resource type '", std::string(c.type), "': the servers do not have it")));
  }
  // Nothing is made only to remove it, or to take back what was never done to it.
  if (c.operation.empty()) return answer_with(p, c, absl::OkStatus());
  if (host->undoes(c.operation.view())) return apply_to_temporary(p, c, *host);
  apply_to(p, c, make_resource(p, c, std::move(host)));
}

void apply_fresh(const planning& p, command_view& c) {
  auto& s = p.state();
  if (c.resource.empty())
    return answer_with(p, c, absl::InvalidArgumentError("a resource needs a name"));
  const auto number = s.directory.find(c.resource);
  if (!number) return apply_to_new(p, c);
  auto& slot = s.slots.at(*number);
  const std::string& type = s.directory.at(*number).type;
  if (type != c.type) {
    return answer_with(
        p,
        c,
        absl::FailedPreconditionError(absl::StrCat(
            "inconsistent resource type: '",
            std::string(c.resource),
            "' is a ",
            type,
            ", not a ",
            std::string(c.type))));
  }
  if (c.operation.empty()) return remove_resource(p, c, slot);
  apply_to(p, c, slot);
}

void apply_command(const planning& p, command_view c) {
  auto& s = p.state();
  const session_id session{c.session};
  if (!s.sessions.keep_alive(session, c.replies_seen, c.events_seen, p.time)) {
    sometimes(probe::command_after_session_end);
    p.run.output.gone.push_back({session, false});
    return;
  }
  const auto admitted = s.sessions.admit(session, c.sequence, p.index(), p.time);
  switch (admitted.verdict) {
    case resources::admission::fresh:
      return apply_fresh(p, c);
    case resources::admission::duplicate:
      p.run.output.replies.push_back({session, *admitted.reply});
      return;
    case resources::admission::unknown_session:
      p.run.output.gone.push_back({session, false});
      return;
    // Pending: its reply is on its way. Forgotten: nobody waits. Gap: the client, not hearing a
    // reply, sends again from the first command it misses.
    case resources::admission::pending:
    case resources::admission::forgotten:
    case resources::admission::gap:
      return;
  }
}

void apply_keep_alive(const planning& p, const log::KeepAlive& k) {
  auto& sessions = p.state().sessions;
  const session_id session{k.session()};
  if (!sessions.keep_alive(session, k.replies_seen(), k.events_seen(), p.time)) {
    sometimes(probe::keep_alive_after_session_end);
    p.run.output.gone.push_back({session, false});
    return;
  }
  const auto* last = sessions.last_event(session);
  p.run.output.kept.push_back({session, last == nullptr ? 0 : last->number, k.sent_ms()});
}

void apply_close(const planning& p, const log::CloseSession& c) {
  const session_id session{c.session()};
  // One that is overdue is closed by a leader: to its client it has expired.
  const bool asked = !p.state().sessions.is_overdue(session);
  if (!c.let_expire() && p.state().sessions.close(session)) return end_session(p, session, asked);
  if (c.let_expire() && p.state().sessions.let_expire(session)) sometimes(probe::session_let_go);
  p.run.output.gone.push_back({session, false});
}

void apply_entry(const planning& p) {
  auto& s = p.state();
  if (auto c = command_view::in(p.entry.data)) return apply_command(p, *std::move(c));
  log::Entry e;
  const auto bytes = p.entry.data.view();
  if (!e.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  using body = log::Entry::BodyCase;
  switch (e.body_case()) {
    case body::kOpenSession: {
      const auto& o = e.open_session();
      const auto id = s.sessions.open(p.index(), o.token(), o.timeout_ms(), p.time);
      p.run.output.opened.push_back({o.token(), id, s.sessions.timeout_ms(id)});
      return;
    }
    case body::kCommand:
      return apply_command(p, command_view::of(e.command()));
    case body::kKeepAlive:
      return apply_keep_alive(p, e.keep_alive());
    case body::kKeepAlives:
      for (const log::KeepAlive& k : e.keep_alives().sessions())
        apply_keep_alive(p, k);
      return;
    case body::kCloseSession:
      return apply_close(p, e.close_session());
    case body::BODY_NOT_SET:
      return;  // of a newer version: every replica of this version skips it alike
  }
}

void apply_configuration(applier_state& s, const raft::entry& e) {
  auto c = raft::decode_configuration(e.data.view());
  if (!c.ok()) return;
  use_configuration(s, *c);
  if (planted(bug::stale_configuration) && !s.reached.configured.is_none()) return;
  s.reached.configured = e.id.index;
  s.reached.members = *std::move(c);
}

}  // namespace

void use_configuration(applier_state& s, const raft::configuration& c) {
  if (c.cluster.empty()) return;  // of format 1
  s.features = c.features;
  s.sessions.use(resources::session_limits::from(c.limits));
}

std::unique_ptr<resources::machine_host> make_machine(
    const applier_state& s, const std::string& type) {
  const bool is_on = !s.features || s.features->contains(feature_of_type(type));
  if (is_on) return s.registry.make(type);
  if (s.registry.knows(type)) sometimes(probe::type_held_back);
  return nullptr;
}

void plan(applier_self self, const std::vector<raft::entry>& entries, run_in_flight& run) {
  auto& s = self->state;
  run.clock.reserve(entries.size());
  for (const auto& entry : entries) {
    const planning p{self, run, entry, time_of(self, entry)};
    run.clock.push_back({entry.id.index, entry.time});
    s.now = s.reached.time = entry.time;
    s.reached.id = entry.id;
    s.bytes_applied += raft::log_view::cost(entry);
    if (entry.kind == raft::entry_kind::term_start) s.sessions.grant_grace(p.time);
    const bool by_now = planted(bug::replay_judged_by_now) && s.applied.is_none();
    for (const auto session : s.sessions.advance(by_now ? entries.back().time : p.time))
      end_session(p, session, false);
    if (entry.kind == raft::entry_kind::command) apply_entry(p);
    if (entry.kind == raft::entry_kind::configuration) apply_configuration(s, entry);
  }
}

}  // namespace atomix::actors

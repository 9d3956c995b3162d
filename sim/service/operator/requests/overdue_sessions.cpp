// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/overdue_sessions.hpp"

#include "actors/base/parse.hpp"

#include "resources/session.pb.h"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace atomix::sim {
namespace {

std::span<const committed_entry> entries_after_opening(
    const std::vector<committed_entry>& log, session_id session) {
  return std::span{log}.subspan(count_upto(log, index_t{session.value()}));
}

}  // namespace

overdue_sessions::overdue_sessions(operator_context& context, admin_client& admin, const fault& f)
    : context_(context),
      admin_(admin),
      fault_(f),
      sessions_(std::max<std::uint64_t>(f.sessions, 1)) {
  prng rng{f.start ^ f.detail};
  for (silent_session& one : sessions_) {
    one.sends = f.sessions != 0      ? static_cast<word>(rng.below(3))
                : is_rare_variant(f) ? word::none
                : f.detail % 8 >= 4  ? word::command
                                     : word::keep_alive;
    one.connection = context_.connect(context_.cluster.leader().value_or(0));
    one.connection->ask(
        open_request(context_.new_uuid(), timeout_ms_),
        [&one](const absl::StatusOr<wire::Response>& answer) {
          if (answer.ok()) one.id = session_id{answer->session_opened().session()};
        });
  }
  context_.announce(f, {{}, "sessions become overdue"}, [this] { return are_overdue_; });
  const sim_time now = context_.world.now();
  at(now + unit_, [this] { hand_over(); });
  at(now + 4 * unit_, [this] { hand_over(); });
  at(now + 6 * unit_, [this] { await_due_time(); });
}

void overdue_sessions::at(sim_time when, std::function<void()> act) {
  if (when < end_) context_.world.at(when, process_id{}, std::move(act));
}

void overdue_sessions::hand_over() {
  if (const auto leader = context_.cluster.leader())
    admin_.ask(*leader, {admin_verb::transfer, ""});
}

// The requests arrive while the entry that makes the sessions overdue waits for slow disks.
void overdue_sessions::await_due_time() {
  const cluster& c = context_.cluster;
  const session_id first = sessions_.front().id;
  const std::vector<committed_entry>& entries = context_.cluster.properties().log();
  if (first.is_none() || first.value() > context_.cluster.properties().committed().value()
      || !c.leader())
    return;
  const log_time due = fate_of(first).second;
  sim_time due_at = 0;
  unsigned terms = 0;
  for (const committed_entry& e : entries_after_opening(entries, first)) {
    if (e.entry.kind != raft::entry_kind::term_start || e.entry.time >= due) continue;
    due_at = e.at + (due.value() - e.entry.time.value()) * millisecond;
    ++terms;
  }
  are_overdue_ = terms >= 2 && due_at > context_.world.now() && due_at + 2 * unit_ < end_;
  if (!are_overdue_
      || std::ranges::all_of(sessions_, [](const auto& one) { return one.sends == word::none; }))
    return;
  for (silent_session& one : sessions_) {
    if (one.sends == word::none || one.id.is_none()) continue;
    one.connection = context_.connect(c.leader().value_or(0));
    one.connection->ask(attach_request(one.id.value(), 1), [](const auto&) {});
    at(due_at + unit_ / 4, [this, &one] { speak(one); });
  }
  at(due_at - unit_ / 4, [this] { context_.set_sync_time(unit_ / 2); });
  if (is_severe_variant(fault_)) at(due_at + unit_ / 10, [this] { hold_requests(); });
  at(due_at + unit_ / 4, [this] { context_.set_sync_time(0); });
}

// A leader holds requests back during a transfer. This one fails.
void overdue_sessions::hold_requests() {
  const cluster& c = context_.cluster;
  const auto leader = c.leader();
  if (!leader) return;
  const std::size_t successor = (*leader + 1) % c.replicas();
  links& paths = context_.network.paths();
  paths.block(*leader, successor);
  context_.world.at(
      end_, process_id{}, [&paths, from = *leader, successor] { paths.unblock(from, successor); });
  admin_.ask(*leader, {admin_verb::transfer, c.members()[successor].name});
}

// The command is refused, but still keeps the session alive.
void overdue_sessions::speak(const silent_session& one) const {
  const std::uint64_t id = one.id.value();
  log::Entry entry;
  wire::Request request;
  if (one.sends == word::keep_alive) {
    entry.mutable_keep_alive()->set_session(id);
    request.mutable_keep_alive()->set_session(id);
    request.mutable_keep_alive()->set_entry(entry.SerializeAsString());
  } else {
    entry.mutable_command()->set_session(id);
    entry.mutable_command()->set_sequence(1);
    entry.mutable_command()->set_resource("late");
    entry.mutable_command()->set_type("unknown");
    request.mutable_command()->set_session(id);
    request.mutable_command()->set_sequence(1);
    request.mutable_command()->set_entry(entry.SerializeAsString());
  }
  one.connection->ask(std::move(request), [](const auto&) {});
}

std::pair<const raft::entry*, log_time> overdue_sessions::fate_of(session_id session) const {
  const std::vector<committed_entry>& entries = context_.cluster.properties().log();
  const std::uint64_t id = session.value();
  log_time due = later(entry_at(entries, index_t{id}).entry.time, timeout_ms_);
  bool is_extended = false;
  for (const committed_entry& e : entries_after_opening(entries, session)) {
    const bool is_command = e.entry.kind == raft::entry_kind::command;
    const auto body = (is_command ? actors::parse<log::Entry>(e.entry.data.view()) : std::nullopt)
                          .value_or(log::Entry{});
    if (body.close_session().session() == id && !body.close_session().let_expire())
      return {&e.entry, due};
    const bool speaks =
        body.keep_alive().session() == id || body.command().session() == id
        || std::ranges::contains(body.keep_alives().sessions(), id, &log::KeepAlive::session);
    const bool extends = e.entry.kind == raft::entry_kind::term_start && !is_extended;
    if (speaks || extends) due = later(e.entry.time, timeout_ms_);
    is_extended = !speaks && (is_extended || extends);
  }
  return {nullptr, due};
}

void overdue_sessions::check(bool were_undisturbed) const {
  for (const silent_session& one : sessions_) {
    if (one.id.is_none() || one.id.value() > context_.cluster.properties().committed().value())
      continue;
    const auto [closing, due] = fate_of(one.id);
    std::string wrong;
    if (closing != nullptr && closing->time < due) {
      wrong = absl::StrFormat(
          "is closed at index %d, %d ms before its timeout ends",
          closing->id.index.value(),
          due.value() - closing->time.value());
    } else if (closing == nullptr && were_undisturbed && are_overdue_ && one.sends == word::none) {
      wrong = "is not closed, although it is overdue";
    }
    if (!wrong.empty())
      context_.report("overdue sessions", absl::StrFormat("session %d %s", one.id.value(), wrong));
  }
}

}  // namespace atomix::sim

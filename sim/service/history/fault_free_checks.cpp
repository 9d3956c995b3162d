// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/fault_free_checks.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/world/engine/time_of_day.hpp"

#include "resources/host/wait_table.hpp"
#include "resources/session.pb.h"
#include "resources/store/operations.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace atomix::sim {
namespace {

/// A client asks for a lost answer again after this time.
constexpr sim_duration time_to_ask_again = 2 * second;
/// The longest wait for a call without faults.
constexpr sim_duration promptness = 1'500 * millisecond;
/// A close waits for the calls in progress first.
constexpr sim_duration time_for_closing = 2 * promptness;
/// How late an expiry may be. A leader checks at every tick whether something is due.
constexpr sim_duration punctuality = 300 * millisecond;
/// Clients send a keep-alive after a quarter of the timeout.
constexpr sim_duration time_for_keep_alive = 2 * second;
constexpr std::uint64_t far_ms = 3'600'000;  // beyond the end of any history
/// How long the leader keeps a query of a store that waits for a change.
constexpr sim_duration wait_for_change = resources::wait_table::wait_ms_max * millisecond;

// Reordered frames may break a connection even without a fault. The query is then sent again. So is
// one that went to the client's own member, if that is silent since the blow.
bool may_wait_anew(
    const recorded_call& call,
    const recorded_session& session,
    const fault_free_window& quiet,
    sim_time until) {
  const auto interrupts = [&](const std::pair<sim_time, session_state>& change) {
    return change.second == session_state::suspended && change.first > call.called
           && change.first < until;
  };
  const bool reads_at_member =
      session.client < 64 && ((quiet.member_readers >> session.client) & 1U) != 0;
  return (reads_at_member && quiet.blow < until) || std::ranges::any_of(session.states, interrupts);
}

// A query runs before and after its wait. On slow machines, other calls show what that takes.
bool meets_slow_calls(const client_history& book, const recorded_call& call, sim_time until) {
  return std::ranges::any_of(book.sessions()[call.session].calls, [&](std::size_t position) {
    const recorded_call& other = book.calls()[position];
    return !other.is_query && other.returned && other.called >= call.called
           && other.returned_at <= until
           && 2 * (other.returned_at - other.called) > promptness - wait_for_change;
  });
}

// A server drops calls that have overtaken the attachment of their session, so they count as lost.
bool may_have_overtaken_attachment(
    const recorded_call& call, const recorded_session& session, sim_time until) {
  return std::ranges::any_of(session.states, [&](const std::pair<sim_time, session_state>& change) {
    return change.second == session_state::connected && change.first >= call.called
           && change.first < until;
  });
}

history_violation violation_by_replicas(const char* check, const std::string& sentence) {
  return {check, sentence, "replicas", {}};
}

}  // namespace

// Log time stands still without entries: the leader writes one when something is due.
void fault_free_checks::follow(
    const committed_entry& last, sim_time next, const reference_replay& replayed) {
  if (awaited_) check_time_of_day(last);
  follow_time_of_day(last, next, replayed.awaited_time_of_day());
  if (!found_.empty() || next <= quiet_.begin + punctuality) return;
  const auto due = replayed.next_deadline();
  if (!due) return;
  const auto left_ms = due->value() - std::min(due->value(), last.entry.time.value());
  const sim_time since = last.at + std::min(left_ms, far_ms) * millisecond;
  if (!quiet_.is_too_long(since, next, punctuality)) return;
  found_.push_back(violation_by_replicas(
      "deadlines",
      absl::StrFormat(
          "no entry followed index %d until %s, although a timeout was due at %s",
          last.entry.id.index.value(),
          show_time(std::min(next, quiet_.end)),
          show_time(std::max(since, quiet_.begin)))));
}

// One wrong clock must not reach the log. A leader whose monotonic clock leaps may be ahead by some
// seconds, and a wrong clock by at least a minute.
void fault_free_checks::check_time_of_day(const committed_entry& last) {
  constexpr std::uint64_t error_ms_max = 30'000;
  log::Entry body;
  const std::string_view data = last.entry.data.view();
  if (!found_.empty() || last.entry.kind != raft::entry_kind::command
      || !body.ParseFromArray(data.data(), static_cast<int>(data.size())))
    return;
  const std::uint64_t true_ms = time_of_day_ms_at(last.at);
  if (body.time_of_day().ms() <= true_ms + error_ms_max) return;
  found_.push_back(violation_by_replicas(
      "log time",
      absl::StrFormat(
          "the time of day at index %d is %d s ahead of the majority's clocks",
          last.entry.id.index.value(),
          (body.time_of_day().ms() - true_ms) / 1000)));
}

// An awaited time of day must be logged in time, however long the cluster was without a leader.
void fault_free_checks::follow_time_of_day(
    const committed_entry& last, sim_time next, std::optional<std::uint64_t> awaited) {
  if (std::exchange(awaited_, awaited) != awaited) awaited_since_ = last.at;
  if (!found_.empty() || !awaited) return;
  const std::uint64_t due_ms =
      std::min(*awaited - std::min(*awaited, first_time_of_day_ms), far_ms);
  const sim_time since =
      std::max(awaited_since_, (due_ms + time_of_day_error_ms_max) * millisecond);
  if (!quiet_.is_too_long(since, next, promptness)) return;
  found_.push_back(violation_by_replicas(
      "deadlines",
      absl::StrFormat(
          "no entry had the time of day until %s, although a task was due at %s",
          show_time(std::min(next, quiet_.end)),
          show_time(since))));
}

// Until the leader is struck, followers learn the log time from it, even if nothing is written.
void fault_free_checks::follow_time(const committed_entry& last, const committed_entry& e) {
  const sim_time since = std::max(last.at, quiet_.begin);
  const bool is_first = e.entry.kind == raft::entry_kind::term_start && e.at > quiet_.blow;
  if (!found_.empty() || !is_first || quiet_.blow >= quiet_.end) return;
  if (quiet_.blow <= since + punctuality) return;
  const std::uint64_t least_ms = (quiet_.blow - since - punctuality) / millisecond;
  const std::uint64_t passed_ms = e.entry.time.value() - last.entry.time.value();
  if (passed_ms + least_ms / 100 >= least_ms) return;
  found_.push_back(violation_by_replicas(
      "log time",
      absl::StrFormat(
          "term %d begins %d ms after the entry before, which was committed %d ms before its "
          "leader failed",
          e.entry.id.term.value(),
          passed_ms,
          least_ms)));
}

void fault_free_checks::check_calls() {
  for (std::size_t i = 0; i < book_.calls().size(); ++i) {
    const recorded_call& call = book_.calls()[i];
    if (call.called < quiet_.begin || book_.sessions()[call.session].is_disturbed) continue;
    const sim_time until = call.returned ? call.returned_at : book_.now();
    const sim_duration limit = promptness + quiet_.added_delay;
    const bool is_late = quiet_.is_too_long(call.called, until, limit);
    if (call.is_query && call.resource.type == resources::store::operations::type_name) {
      const bool is_excused = is_late
                              && (may_wait_anew(call, book_.sessions()[call.session], quiet_, until)
                                  || meets_slow_calls(book_, call, until))
                              && !quiet_.is_too_long(call.called, until, limit + wait_for_change);
      if (call.called < quiet_.end) count_case(conditional::prompt_query, is_excused);
      if (is_excused) continue;
    }
    if (!is_late) continue;
    if (!quiet_.is_too_long(call.called, until, limit + quiet_.time_to_make_room)) {
      count_exempt(conditional::space_limit);
      continue;
    }
    if (quiet_.reorders_frames
        && may_have_overtaken_attachment(call, book_.sessions()[call.session], until)
        && !quiet_.is_too_long(call.called, until, limit + time_to_ask_again)) {
      count_exempt(conditional::fault_free_window);
      continue;
    }
    found_.push_back(violation_by_call(
        book_,
        "promptness",
        i,
        absl::StrCat("was not answered by ", show_time(std::min(until, quiet_.end)))));
    return;
  }
}

// Checks that closed sessions end in the log. Clients stop waiting after a second, whatever the
// cluster answers, so only the log shows it.
void fault_free_checks::check_closings(const std::map<session_id, reference_session>& sessions) {
  for (const recorded_session& s : book_.sessions()) {
    const auto log = sessions.find(s.id);
    if (!s.left || log == sessions.end() || log->second.let_go) continue;
    const bool closed = !log->second.ended.is_none() && !log->second.expired;
    const sim_time late = std::min(*s.left + time_for_closing + 1, book_.now());
    if (closed || !quiet_.is_too_long(*s.left, late, time_for_closing)) continue;
    found_.push_back(
        {"closed sessions end",
         absl::StrFormat(
             "session %d, which its client closed at %s, was left to expire",
             s.id.value(),
             show_time(*s.left)),
         book_.client_of(s),
         {}});
    return;
  }
}

// Whether a session may expire at `at`. One that survives the start of the fault-free window has
// been renewed in it.
bool fault_free_checks::may_expire(sim_duration timeout, sim_time at) const {
  const sim_duration heard = std::min(timeout, timeout / 4 + time_for_keep_alive);
  if (at <= quiet_.begin + heard || at > quiet_.end) return true;
  if (at <= quiet_.blow || timeout >= 2 * time_to_find_back) return false;
  return at <= quiet_.found_back() + heard;
}

void fault_free_checks::check_sessions(const std::map<session_id, reference_session>& sessions) {
  for (const recorded_session& s : book_.sessions()) {
    const auto log = sessions.find(s.id);
    if (s.is_disturbed || s.state != session_state::expired || log == sessions.end()) continue;
    if (log->second.let_go || may_expire(log->second.timeout_ms * millisecond, s.state_since))
      continue;
    found_.push_back(
        {"session",
         absl::StrFormat(
             "session %d expired at %s, although no fault delayed its keep-alives",
             s.id.value(),
             show_time(s.state_since)),
         book_.client_of(s),
         {}});
    return;
  }
}

std::vector<history_violation> fault_free_checks::take_violations(
    const std::map<session_id, reference_session>& sessions) {
  check_calls();
  check_sessions(sessions);
  if (quiet_.added_delay == 0) check_closings(sessions);
  return std::move(found_);
}

}  // namespace atomix::sim

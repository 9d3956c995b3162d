// SPDX-License-Identifier: Apache-2.0
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/session_checks.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

/// Clients and servers count in whole milliseconds.
constexpr sim_duration milliseconds_rounded = 2 * millisecond;
constexpr std::uint64_t time_to_close_ms = 500;
/// The time from a client's timer firing, or the end of its pause, until its code runs.
constexpr std::uint64_t time_to_wake_ms = 50;

class end_of_session : private judged_session {
 public:
  explicit end_of_session(const judged_session& session) : judged_session(session) {}

  std::vector<history_violation> judge() {
    check_closing();
    check_wish();
    check_timeout();
    if (replayed.expired) check_expiry(entry_at(entries, replayed.ended).at);
    return std::move(found_);
  }

 private:
  void check_expiry(sim_time over) {
    count_case(conditional::session_expiry, !around.trusts_clocks_at(over));
    if (!around.trusts_clocks_at(over)) return;
    check_answers(over);
    check_belief(over);
    check_events(over);
  }

  // A close waits for a removal from a queue. If that takes too long, the session expires instead.
  [[nodiscard]] bool waits_for_queue() const {
    return std::ranges::any_of(recorded.calls, [this](std::size_t position) {
      const recorded_call& call = book.calls()[position];
      return call.resource.type == "queue" && !call.is_query
             && (!call.returned || call.return_order > recorded.left_order);
    });
  }

  // A close follows the earlier calls, which may leave in many parts. The client may reach its own
  // deadline before the last one, and the session then expires instead.
  [[nodiscard]] bool ends_behind_a_call() const {
    if (recorded.state != session_state::closed) return false;
    return std::ranges::any_of(recorded.calls, [this](std::size_t position) {
      const recorded_call& call = book.calls()[position];
      const bool is_cut_short = call.returned && call.code == absl::StatusCode::kAborted
                                && call.returned_at >= recorded.state_since;
      return call.call_order <= recorded.left_order && is_cut_short;
    });
  }

  // A client that closes its session must repeat the close at every server that it attaches to,
  // right after the keep-alive, because others wait for what the session holds.
  void check_closing() {
    const bool closed = !replayed.ended.is_none() && !replayed.expired;
    if (closed || replayed.let_go || !recorded.left || replayed.kept_ms <= recorded.left_ms + 1)
      return;
    const raft::entry& word = entry_at(entries, replayed.kept).entry;
    const bool went_on = std::ranges::any_of(entries, [&](const auto& c) {
      return c.entry.id.term == word.id.term && c.entry.time > later(word.time, time_to_close_ms);
    });
    if (!went_on) return;
    if (waits_for_queue() || ends_behind_a_call()
        || around.has_gap(
            recorded.client, {direction::from_client, *recorded.left, *recorded.left, around.now}))
      return count_exempt(conditional::close_order);
    object(
        "closed sessions end",
        absl::StrFormat(
            "session %d was attached again after its client had closed it at %s, and the client "
            "did not repeat the close",
            recorded.id.value(),
            show_time(*recorded.left)));
  }

  // Only its own client may close a session that has not timed out.
  void check_wish() {
    if (replayed.ended.is_none() || replayed.expired || recorded.left) return;
    object(
        "session",
        absl::StrFormat(
            "session %d was closed at index %d before its timeout, and not by its client",
            recorded.id.value(),
            replayed.ended.value()));
  }

  // A client must count its timeout from when it sent its last message in the log, not from the
  // answer, and must leave a tenth of it for clock drift.
  void check_timeout() {
    const std::uint64_t client_timeout_ms = replayed.timeout_ms - replayed.timeout_ms / 10;
    if (recorded.state != session_state::expired || replayed.kept_ms == 0) return;
    const sim_time before =
        recorded.state_since - std::min(recorded.state_since, time_to_wake_ms * millisecond);
    if (slept_until(before) || slept_until(recorded.state_since)) return;
    const std::uint64_t late =
        replayed.kept_ms + client_timeout_ms + time_to_wake_ms + around.client_lag / millisecond;
    if (recorded.state_since_ms <= late) return;
    object(
        "session",
        absl::StrFormat(
            "session %d: its client considered it open for %d ms after its last message in the "
            "log; the limit is %d ms",
            recorded.id.value(),
            recorded.state_since_ms - replayed.kept_ms,
            client_timeout_ms));
  }

  // A client that still trusts an expired session may believe that it holds what others were
  // granted.
  void check_answers(sim_time over) {
    const auto heard = std::ranges::find_if(recorded.calls, [&](std::size_t position) {
      const recorded_call& call = book.calls()[position];
      return call.ok() && call.returned_at > over + milliseconds_rounded;
    });
    if (heard == recorded.calls.end()) return;
    found_.push_back(violation_by_call(
        book, "session", *heard, absl::StrCat("its session had expired at ", show_time(over))));
  }

  void check_belief(sim_time over) {
    const auto later = std::ranges::find_if(recorded.states, [&](const auto& each) {
      return each.first > over + milliseconds_rounded;
    });
    if (later == recorded.states.begin()) return;
    const session_state believed = std::prev(later)->second;
    if (believed != session_state::connected && believed != session_state::suspended) return;
    if (slept_until(over)) return;
    object(
        "session",
        absl::StrFormat(
            "session %d expired at %s, but its client still considers it open",
            recorded.id.value(),
            show_time(over)));
  }

  void check_events(sim_time over) {
    if (recorded.events.empty() || recorded.events.back().at <= over + milliseconds_rounded) return;
    object(
        "events",
        absl::StrFormat(
            "an event came at %s to a session that had expired at %s",
            show_time(recorded.events.back().at),
            show_time(over)));
  }

  [[nodiscard]] bool slept_until(sim_time at) const {
    return around.stood_still && around.stood_still(recorded.client, at);
  }
  void object(const char* check, std::string sentence) {
    found_.push_back({check, std::move(sentence), book.client_of(recorded), {}});
  }

  std::vector<history_violation> found_;
};

}  // namespace

std::vector<history_violation> judge_end(const judged_session& session) {
  return end_of_session{session}.judge();
}

}  // namespace atomix::sim

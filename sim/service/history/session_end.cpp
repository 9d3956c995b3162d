// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/session_end.hpp"

#include "sim/service/counts/conditional_checks.hpp"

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

class end_of_session {
 public:
  end_of_session(
      const client_history& book,
      const recorded_session& s,
      const reference_session& log,
      const std::vector<committed_entry>& entries,
      const circumstances& around)
      : book_(book), s_(s), log_(log), entries_(entries), around_(around) {}

  std::vector<history_violation> judge() {
    check_closing();
    check_wish();
    check_timeout();
    if (log_.expired) check_expiry(entry_at(entries_, log_.ended).at);
    return std::move(found_);
  }

 private:
  void check_expiry(sim_time over) {
    count_case(conditional::session_expiry, !around_.trusts_clocks_at(over));
    if (!around_.trusts_clocks_at(over)) return;
    check_answers(over);
    check_belief(over);
    check_events(over);
  }

  // A close waits for a removal from a queue. If that takes too long, the session expires instead.
  [[nodiscard]] bool waits_for_queue() const {
    return std::ranges::any_of(s_.calls, [this](std::size_t position) {
      const recorded_call& call = book_.calls()[position];
      return call.resource.type == "queue" && !call.is_query
             && (!call.returned || call.return_order > s_.left_order);
    });
  }

  // A close follows the earlier calls, which may leave in many parts. The client may reach its own
  // deadline before the last one, and the session then expires instead.
  [[nodiscard]] bool ends_behind_a_call() const {
    if (s_.state != session_state::closed) return false;
    return std::ranges::any_of(s_.calls, [this](std::size_t position) {
      const recorded_call& call = book_.calls()[position];
      const bool is_cut_short = call.returned && call.code == absl::StatusCode::kAborted
                                && call.returned_at >= s_.state_since;
      return call.call_order <= s_.left_order && is_cut_short;
    });
  }

  // A client that closes its session must repeat the close at every server that it attaches to,
  // right after the keep-alive, because others wait for what the session holds.
  void check_closing() {
    const bool closed = !log_.ended.is_none() && !log_.expired;
    if (closed || log_.let_go || !s_.left || log_.kept_ms <= s_.left_ms + 1) return;
    const raft::entry& word = entry_at(entries_, log_.kept).entry;
    const bool went_on = std::ranges::any_of(entries_, [&](const auto& c) {
      return c.entry.id.term == word.id.term && c.entry.time > later(word.time, time_to_close_ms);
    });
    if (!went_on) return;
    if (waits_for_queue() || ends_behind_a_call()
        || around_.has_gap(s_.client, {direction::from_client, *s_.left, *s_.left, around_.now}))
      return count_exempt(conditional::close_order);
    object(
        "closed sessions end",
        absl::StrFormat(
            "session %d was attached again after its client had closed it at %s, and the client "
            "did not repeat the close",
            s_.id.value(),
            show_time(*s_.left)));
  }

  // Only its own client may close a session that has not timed out.
  void check_wish() {
    if (log_.ended.is_none() || log_.expired || s_.left) return;
    object(
        "session",
        absl::StrFormat(
            "session %d was closed at index %d before its timeout, and not by its client",
            s_.id.value(),
            log_.ended.value()));
  }

  // A client must count its timeout from when it sent its last message in the log, not from the
  // answer, and must leave a tenth of it for clock drift.
  void check_timeout() {
    const std::uint64_t client_timeout_ms = log_.timeout_ms - log_.timeout_ms / 10;
    if (s_.state != session_state::expired || log_.kept_ms == 0) return;
    const sim_time before =
        s_.state_since - std::min(s_.state_since, time_to_wake_ms * millisecond);
    if (slept_until(before) || slept_until(s_.state_since)) return;
    const std::uint64_t late =
        log_.kept_ms + client_timeout_ms + time_to_wake_ms + around_.client_lag / millisecond;
    if (s_.state_since_ms <= late) return;
    object(
        "session",
        absl::StrFormat(
            "session %d: its client considered it open for %d ms after its last message in the "
            "log; the limit is %d ms",
            s_.id.value(),
            s_.state_since_ms - log_.kept_ms,
            client_timeout_ms));
  }

  // A client that still trusts an expired session may believe that it holds what others were
  // granted.
  void check_answers(sim_time over) {
    const auto heard = std::ranges::find_if(s_.calls, [&](std::size_t position) {
      const recorded_call& call = book_.calls()[position];
      return call.ok() && call.returned_at > over + milliseconds_rounded;
    });
    if (heard == s_.calls.end()) return;
    found_.push_back(violation_by_call(
        book_, "session", *heard, absl::StrCat("its session had expired at ", show_time(over))));
  }

  void check_belief(sim_time over) {
    const auto later = std::ranges::find_if(
        s_.states, [&](const auto& each) { return each.first > over + milliseconds_rounded; });
    if (later == s_.states.begin()) return;
    const session_state believed = std::prev(later)->second;
    if (believed != session_state::connected && believed != session_state::suspended) return;
    if (slept_until(over)) return;
    object(
        "session",
        absl::StrFormat(
            "session %d expired at %s, but its client still considers it open",
            s_.id.value(),
            show_time(over)));
  }

  void check_events(sim_time over) {
    if (s_.events.empty() || s_.events.back().at <= over + milliseconds_rounded) return;
    object(
        "events",
        absl::StrFormat(
            "an event came at %s to a session that had expired at %s",
            show_time(s_.events.back().at),
            show_time(over)));
  }

  [[nodiscard]] bool slept_until(sim_time at) const {
    return around_.stood_still && around_.stood_still(s_.client, at);
  }
  void object(const char* check, std::string sentence) {
    found_.push_back({check, std::move(sentence), book_.client_of(s_), {}});
  }

  const client_history& book_;
  const recorded_session& s_;
  const reference_session& log_;
  const std::vector<committed_entry>& entries_;
  const circumstances& around_;
  std::vector<history_violation> found_;
};

}  // namespace

std::vector<history_violation> judge_end(
    const client_history& book,
    const recorded_session& s,
    const reference_session& log,
    const std::vector<committed_entry>& entries,
    const circumstances& around) {
  return end_of_session{book, s, log, entries, around}.judge();
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/session_checks.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

/// A connected session must have received all events that are older than this.
constexpr sim_duration event_timeout = 12 * second;

// Returns the entry from which the session gets no more events; none if there is no such entry.
index_t end_of_events(const reference_session& log) {
  return log.given_up.empty() ? log.ended : log.given_up.front();
}

class events_of_session : private judged_session {
 public:
  explicit events_of_session(const judged_session& session) : judged_session(session) {}

  std::vector<history_violation> judge() {
    if (are_those_of_the_log()) {
      check_missing();
      check_order();
      check_wanted();
      check_barriers();
    }
    return std::move(found_);
  }

 private:
  bool are_those_of_the_log() {
    for (std::size_t i = 0; i < recorded.events.size(); ++i) {
      const recorded_event& seen = recorded.events[i];
      const reference_event* const due = i < replayed.events.size() ? &replayed.events[i] : nullptr;
      if (due != nullptr && due->index == seen.index && due->resource == seen.resource
          && due->event == seen.event)
        continue;
      object(
          absl::Substitute(
              "event $0 of its session came from $1 at index $2$3",
              i + 1,
              seen.resource,
              seen.index.value(),
              due == nullptr ? std::string{", but the log has no such event"}
                             : absl::StrFormat(
                                   ", but the next in the log is that of %s at index %d",
                                   due->resource,
                                   due->index.value())));
      return false;
    }
    return true;
  }

  void check_missing() {
    if (recorded.state != session_state::connected
        || recorded.events.size() >= replayed.events.size())
      return;
    const reference_event& due = replayed.events[recorded.events.size()];
    const sim_time at = entry_at(entries, due.index).at;
    if (at + event_timeout > around.now) return;
    object(
        absl::StrFormat(
            "the event of %s at index %d, committed at %s, never arrived, although the session is "
            "open",
            due.resource,
            due.index.value(),
            show_time(at)));
  }

  // A client that gets an answer at some index must have received all events of earlier indexes,
  // and none of later ones. Replies do not count the events before them; only the order within the
  // connection ensures this. An event that falls into a gap of the connection may come late, but it
  // still comes: see `check_missing`.
  void check_order() {
    bool is_exempt = false;
    for (const std::size_t position : recorded.calls) {
      const recorded_call& call = book.calls()[position];
      if (!call.ok() || (call.is_query && call.level == consistency::local)) continue;
      // A query at some index saw that entry, too.
      const index_t end = call.is_query ? call.index.next() : call.index;
      const auto due = std::ranges::lower_bound(replayed.events, end, {}, &reference_event::index);
      const auto came =
          std::ranges::lower_bound(recorded.events, call.return_order, {}, &recorded_event::order);
      const auto count_due = due - replayed.events.begin();
      const auto count_came = came - recorded.events.begin();
      if (count_came == count_due || (count_came > count_due && call.is_query)) continue;
      if (count_came < count_due
          && (came_at_the_end(call)
              || may_be_in_gap(*(replayed.events.begin() + count_came), call))) {
        is_exempt = true;
        continue;
      }
      found_.push_back(violation_by_call(
          book,
          "events",
          position,
          absl::StrFormat(
              "its client had received %d %s %d%s due before it",
              count_came,
              count_came <= count_due ? "of" : "events, not the",
              count_due,
              count_came <= count_due ? " events" : "")));
      return;
    }
    count_case(conditional::event_order, is_exempt);
  }

  // The end of a session discards the events that it has not received, but not its answers. The
  // client may end it, or the log; then the client learns of the end after those answers.
  [[nodiscard]] bool came_at_the_end(const recorded_call& call) const {
    const bool is_over =
        recorded.state == session_state::expired || recorded.state == session_state::closed;
    if (is_over && call.returned_at == recorded.state_since) return true;
    const index_t end = end_of_events(replayed);
    return !end.is_none() && entry_at(entries, end).at <= call.returned_at;
  }

  [[nodiscard]] bool may_be_in_gap(const reference_event& late, const recorded_call& call) const {
    const sim_time committed = entry_at(entries, late.index).at;
    if (around.has_gap(
            recorded.client, {direction::to_client, committed, call.called, call.returned_at}))
      return true;
    // A query may have overtaken the request to attach its session.
    return call.is_query
           && around.has_gap(
               recorded.client, {direction::from_client, 0, call.called, call.returned_at});
  }

  // Checks that every event had a listener. Otherwise the cluster keeps and sends events for
  // nothing.
  void check_wanted() {
    const auto idle = std::ranges::find(recorded.events, false, &recorded_event::wanted);
    if (idle == recorded.events.end()) return;
    object(
        absl::StrFormat(
            "an event of %s came at index %d, although the log had ended the subscription",
            idle->resource,
            idle->index.value()));
  }

  // `events_handled` of another client waits for this session, unless that has ended.
  void check_barriers() {
    const index_t end = end_of_events(replayed);
    for (const recorded_barrier& barrier : book.barriers()) {
      const recorded_session& asking = book.sessions()[barrier.session];
      if (&asking == &recorded || (!end.is_none() && end <= barrier.index)) continue;
      const auto came =
          std::ranges::upper_bound(recorded.events, barrier.order, {}, &recorded_event::order)
          - recorded.events.begin();
      const auto is_covered = [&writes = barrier.covers](const reference_event& e) {
        const auto write = writes.find(e.index);
        return write != writes.end() && write->second == e.resource;
      };
      const auto late =
          std::find_if(replayed.events.begin() + came, replayed.events.end(), is_covered);
      if (late == replayed.events.end()) continue;
      return object(
          absl::StrFormat(
              "%s was told at %s that all events were handled, but that of %s at index %d had not "
              "arrived",
              book.client_of(asking),
              show_time(barrier.at),
              late->resource,
              late->index.value()));
    }
  }

  void object(std::string sentence) {
    found_.push_back({"events", std::move(sentence), book.client_of(recorded), {}});
  }

  std::vector<history_violation> found_;
};

}  // namespace

std::vector<history_violation> judge_events(const judged_session& session) {
  return events_of_session{session}.judge();
}

}  // namespace atomix::sim

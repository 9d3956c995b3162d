// SPDX-License-Identifier: Apache-2.0
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/session_checks.hpp"

#include "resources/queue/machine.hpp"

#include "instrumentation/probe.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::sim {
namespace {

namespace queue_proto = resources::queue::proto;
using queue_machine = resources::queue::machine;
using queue_element = std::pair<std::string, std::string>;  // the queue's name, and the value

template <class Command>
std::optional<Command> queue_command_in(const recorded_call& call) {
  if (call.is_query || call.resource.type != queue_machine::type_name) return std::nullopt;
  return resources::decode_op_as<queue_machine::commands, Command>(call.operation);
}

template <class Command, class Reply>
void add_removed(const recorded_call& call, std::multiset<queue_element>& removed) {
  Reply reply;
  const bool is_answered = call.ok() && queue_command_in<Command>(call).has_value();
  if (is_answered && reply.ParseFromString(call.result) && reply.has_value())
    removed.emplace(call.resource.name, reply.value());
}

/// Returns the elements that the client of `s` has removed with calls before its close.
std::multiset<queue_element> removed_before_close(
    const client_history& book, const recorded_session& s) {
  std::multiset<queue_element> removed;
  for (const recorded_call& call : book.calls()) {
    if (call.call_order > s.left_order || book.sessions()[call.session].first != s.first) continue;
    add_removed<queue_proto::Poll, queue_proto::Found>(call, removed);
    add_removed<queue_proto::Take, queue_proto::Taken>(call, removed);
    add_removed<queue_proto::Accept, queue_proto::Accepted>(call, removed);
  }
  return removed;
}

/// Whether `call` puts back one of `removed`, which then loses it. A close waits for such a call.
bool gives_back_one_of(std::multiset<queue_element>& removed, const recorded_call& call) {
  const auto command = queue_command_in<queue_proto::GiveBack>(call);
  if (!command || removed.extract({call.resource.name, command->value()}).empty()) return false;
  sometimes(probe::element_returned_during_close);
  return true;
}

class calls_of_session : private judged_session {
 public:
  explicit calls_of_session(const judged_session& session) : judged_session(session) {}

  void check_states() {
    const auto wrong =
        std::ranges::adjacent_find(recorded.states, [](const auto& a, const auto& b) {
          return a.second != b.second && !may_follow(a.second, b.second);
        });
    if (wrong == recorded.states.end()) return;
    found_.push_back(
        {"session",
         absl::Substitute(
             "session $0 is $1 at $2, after it was $3",
             recorded.id.value(),
             std::string{to_string(wrong[1].second)},
             show_time(wrong[1].first),
             std::string{to_string(wrong->second)}),
         book.client_of(recorded),
         {}});
  }

  void check_order_of_answers() {
    std::uint64_t last = 0;
    for (const std::size_t position : recorded.calls) {
      const recorded_call& call = book.calls()[position];
      if (call.is_query || !call.ok()) continue;
      if (std::exchange(last, call.return_order) > call.return_order)
        return object("session", position, "is answered before an earlier command");
    }
  }

  // A query has no effect. Only the end of its session aborts a call that is not in the log.
  void check_errors(const call_places& places) {
    const bool is_over =
        recorded.state == session_state::expired || recorded.state == session_state::closed;
    for (const std::size_t position : recorded.calls) {
      const recorded_call& call = book.calls()[position];
      if (!call.returned || call.ok()) continue;
      const bool is_at_end = is_over && call.returned_at >= recorded.state_since;
      const bool is_aborted = call.code == absl::StatusCode::kAborted;
      if (call.is_query && call.outcome == certainty::unknown)
        return object("errors have causes", position, "has an unknown outcome: " + call.error);
      if (is_aborted && !is_at_end && !call.is_query && places.calls[position].is_none())
        return object("errors have causes", position, "is aborted in an open session");
    }
  }

  void check_close(const call_places& places) {
    if (!recorded.left) return;
    const bool is_closed = !replayed.ended.is_none() && !replayed.expired && !replayed.let_go;
    bool is_exempt = false;
    std::multiset<queue_element> removed = removed_before_close(book, recorded);
    for (const std::size_t position : recorded.calls) {
      const recorded_call& call = book.calls()[position];
      const bool is_later = call.call_order > recorded.left_order;
      const bool is_in_log = !places.calls[position].is_none();
      if (is_later && is_in_log && !gives_back_one_of(removed, call))
        return object("closing keeps order", position, "is carried out after the close");
      const bool is_cut_short = call.code == absl::StatusCode::kAborted && !call.is_query;
      if (!is_closed || is_later || !is_cut_short || is_in_log) continue;
      is_exempt = true;
      const sim_time since = start_of_open_commands(call);
      if (!around.has_gap(
              recorded.client, {direction::from_client, since, call.called, around.now}))
        return object("closing keeps order", position, "is overtaken by the close of its session");
    }
    count_case(conditional::close_order, is_exempt);
  }

  [[nodiscard]] std::vector<history_violation> take_violations() { return std::move(found_); }

 private:
  // A server drops a command that follows a missing one. So the loss of any command that was still
  // open also concerns `call`.
  [[nodiscard]] sim_time start_of_open_commands(const recorded_call& call) const {
    for (const std::size_t position : recorded.calls) {
      const recorded_call& earlier = book.calls()[position];
      if (!earlier.is_query && (!earlier.returned || earlier.return_order > call.call_order))
        return earlier.called;
    }
    return call.called;
  }

  void object(const char* check, std::size_t position, const std::string& reason) {
    found_.push_back(violation_by_call(book, check, position, reason));
  }

  std::vector<history_violation> found_;
};

}  // namespace

bool may_follow(session_state before, session_state next) {
  using enum session_state;
  switch (before) {
    case connecting:
      return next == connected || next == closed;
    case connected:
    case suspended:
      return next != before && next != connecting;
    case expired:
      return next == connecting || next == closed;
    case closed:
      return false;
  }
  return false;
}

std::vector<history_violation> judge_session_calls(
    const judged_session& session, const call_places& places) {
  calls_of_session calls{session};
  calls.check_states();
  calls.check_order_of_answers();
  calls.check_errors(places);
  calls.check_close(places);
  return calls.take_violations();
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "actors/session/delivery_order.hpp"

#include "actors/session/complete_call.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <iterator>
#include <utility>

namespace atomix::actors {

void delivery_order::add(wire::Event& event) {
  const std::uint64_t number = event.number();
  if (number <= delivered_) return sometimes(probe::event_repeated);
  if (number > delivered_ + 1 && !events_.contains(number - 1)) sometimes(probe::event_overtakes);
  events_.try_emplace(
      number,
      held_event{
          index_t{event.index()},
          event.after_sequence(),
          std::move(*event.mutable_resource()),
          std::move(*event.mutable_event())});
}

void delivery_order::deliver(pending_calls& calls, const session_mailbox& listeners) {
  while (deliver_next(calls, listeners)) {
  }
  ATOMIX_CHECK(events_.empty() || events_.begin()->first > delivered_, "no event is held twice");
}

bool delivery_order::deliver_next(pending_calls& calls, const session_mailbox& listeners) {
  const auto reply = calls.next_reply();
  if (const auto next = events_.find(delivered_ + 1); next != events_.end()) {
    if (next->second.after_sequence > calls.last_completed()) {
      sometimes(probe::event_waits_for_reply);
    } else if (!reply || next->second.index < *reply) {
      const held_event event = std::move(events_.extract(next).mapped());
      ++delivered_;
      listeners.publish(event.resource, event.index, event.content);
      return true;
    }
  }
  if (!reply) return deliver_answer();
  calls.complete_next();
  return true;
}

// A listener learns of a change before a query shows it. Events may wait for replies that were lost
// with a connection, whereas queries are sent again at once.
bool delivery_order::deliver_answer() {
  if (answers_.empty()) return false;
  const index_t seen = answers_.front().index;
  if (!events_.empty() && events_.begin()->second.index <= seen) {
    sometimes(probe::answer_waits_for_event);
    return false;
  }
  complete_call(answers_.front().done, std::move(answers_.front().result));
  answers_.pop_front();
  return true;
}

void delivery_order::mark_handled_after(const std::shared_ptr<callback_queue>& callbacks) {
  if (std::exchange(marked_, delivered_) == delivered_) return;
  run_on(callbacks, [handled = handled_, number = delivered_] { *handled = number; });
}

std::uint64_t delivery_order::acknowledge() {
  acknowledged_ = *handled_;
  ATOMIX_CHECK(acknowledged_ <= delivered_, "only delivered events are acknowledged");
  return acknowledged_;
}

void delivery_order::replace_held_answers(const absl::Status& error) {
  for (auto& answer : answers_)
    answer.result = error;
}

void delivery_order::complete_held_answers() {
  for (auto& answer : answers_)
    complete_call(answer.done, std::move(answer.result));
}

bool delivery_order::has_events(std::uint64_t last) const {
  if (last <= delivered_) return true;
  const auto held = std::distance(events_.begin(), events_.upper_bound(last));
  return static_cast<std::uint64_t>(held) == last - delivered_;
}

}  // namespace atomix::actors

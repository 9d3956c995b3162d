// SPDX-License-Identifier: Apache-2.0
/// \file Parts of the specification of `tasks`: a task, a worker, what replies and events show of
/// them, and the configuration.
#pragma once

#include "resources/tasks/tasks.pb.h"

#include "raft/base/ids.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace atomix::sim::specified_tasks {

namespace proto = resources::tasks::proto;

struct waiter {
  session_id session;
  std::uint64_t request = 0;  ///< 0: the session submitted the task itself
};
struct known_task {
  std::string content;
  std::string key;
  proto::Stage at = proto::WAITING;
  std::uint64_t tries = 0;
  std::string reason = {};
  std::vector<waiter> waiters = {};
  bool may_have_begun = true;
  bool is_released = false;  ///< the task's initial delay has passed
  std::uint64_t next_ms = 0;
  std::uint64_t every_ms = 0;
  std::uint64_t occurrence_ms = 0;  ///< the last scheduled time that has passed
  bool owes_run = false;            ///< a scheduled time has passed since the last attempt began

  [[nodiscard]] bool is_scheduled() const { return next_ms != 0 || every_ms != 0; }
};
using by_number = std::map<std::uint64_t, known_task>;

struct worker {
  session_id session;
  std::uint64_t listener = 0;
  bool confirms = false;
  std::uint64_t task = 0;  ///< 0: the worker is idle
  bool owns = false;       ///< the worker owns `task`
  bool has_started = false;
  bool is_overdue = false;
};

/// These convert each kind of submission to the newest one, `Plan`.
[[nodiscard]] inline proto::Plan plan_of(const proto::Submit& m) {
  proto::Plan same;
  same.set_content(m.content());
  same.set_reports(m.reports());
  return same;
}
[[nodiscard]] inline proto::Plan plan_of(const proto::Schedule& m, bool knows_times) {
  proto::Plan same;
  same.set_content(m.content());
  same.set_reports(m.reports());
  same.set_key(m.key());
  same.set_at_ms(knows_times ? m.at_ms() : 0);
  same.set_delay_ms(same.at_ms() != 0 ? m.own_delay_ms() : m.delay_ms());
  return same;
}
[[nodiscard]] inline proto::Plan plan_of(const proto::Replace& m) {
  proto::Plan same;
  static_cast<void>(same.ParseFromString(m.SerializeAsString()));  // they have the same fields
  return same;
}

/// Returns the state of a task whose key is still remembered.
[[nodiscard]] inline proto::KnownTask state_of(const by_number& all, std::uint64_t number) {
  proto::KnownTask known;
  known.set_is_done(!all.contains(number));
  if (known.is_done()) return known;
  known.set_stage(all.at(number).at);
  known.set_reason(all.at(number).reason);
  return known;
}

[[nodiscard]] inline proto::Assigned assignment_of(const worker& w, const known_task& t) {
  proto::Assigned event;
  event.set_task(w.task);
  event.set_listener(w.listener);
  event.set_tries(t.tries);
  event.set_content(t.content);
  event.set_needs_start(w.confirms);
  event.set_occurrence_ms(t.occurrence_ms);
  return event;
}
[[nodiscard]] inline proto::Revoked revocation_of(const worker& w, bool is_cancelled) {
  proto::Revoked event;
  event.set_task(w.task);
  event.set_listener(w.listener);
  event.set_is_cancelled(is_cancelled);
  return event;
}
[[nodiscard]] inline proto::Ended end_for(
    const waiter& w,
    const by_number& all,
    std::uint64_t number,
    const std::optional<std::string>& failure) {
  proto::Ended event;
  event.set_task(number);
  event.set_failed(failure.has_value());
  event.set_reason(failure.value_or(""));
  event.set_request(w.request);
  event.set_never_began(all.contains(number) && !all.at(number).may_have_begun);
  return event;
}

/// Returns the failed tasks that a `Retry` or a `Discard` concerns.
template <class Operation>
[[nodiscard]] std::vector<std::uint64_t> failed_among(const by_number& all, const Operation& m) {
  std::vector<std::uint64_t> found;
  for (const auto& [n, t] : all)
    if (t.at == proto::FAILED && (!m.has_task() || n == m.task())) found.push_back(n);
  return found;
}

/// Returns the events for the workers of a list that is deleted, in order.
[[nodiscard]] inline std::vector<std::pair<session_id, proto::Dismissed>> dismissals_of(
    std::vector<worker> all) {
  std::ranges::sort(all, {}, [](const worker& w) { return std::pair{w.session, w.listener}; });
  std::vector<std::pair<session_id, proto::Dismissed>> events;
  for (const worker& w : all)
    events.emplace_back(w.session, proto::Dismissed{}).second.set_listener(w.listener);
  return events;
}

/// Whether `version` has the encoded command.
[[nodiscard]] inline bool exists_in(unsigned version, std::string_view command) {
  constexpr std::array commands{7U, 11U, 12U, 13U};
  return version >= commands.size() || command.empty()
         || static_cast<unsigned char>(command.front()) < commands.at(version);
}

[[nodiscard]] inline proto::Counts counts_of(const by_number& all, std::size_t workers) {
  std::map<proto::Stage, std::uint64_t> in;
  for (const auto& [number, t] : all)
    ++in[t.at];
  proto::Counts reply;
  reply.set_waiting(in[proto::WAITING] + in[proto::DELAYED]);
  reply.set_assigned(in[proto::ASSIGNED]);
  reply.set_failed(in[proto::FAILED]);
  reply.set_workers(workers);
  return reply;
}

/// `Reply` is `Tasks` or `Failed`.
template <class Reply>
[[nodiscard]] Reply page_of(const by_number& all, std::uint64_t after, std::uint64_t limit) {
  constexpr bool has_all_stages = std::is_same_v<Reply, proto::Tasks>;
  Reply reply;
  for (const auto& [number, t] : all) {
    const bool is_full = limit != 0 && static_cast<std::uint64_t>(reply.tasks_size()) == limit;
    if (number <= after || is_full || (!has_all_stages && t.at != proto::FAILED)) continue;
    auto& shown = *reply.add_tasks();
    shown.set_task(number);
    shown.set_content(t.content);
    shown.set_tries(t.tries);
    shown.set_reason(t.reason);
    if constexpr (has_all_stages) {
      shown.set_stage(t.at);
      shown.set_key(t.key);
    }
  }
  return reply;
}

class configuration {
 public:
  configuration() {
    now_.set_tries_max(10);
    now_.set_pause_ms(1'000);
    now_.set_pause_max_ms(60'000);
    now_.set_key_lifetime_ms(3'600'000);
  }

  void change(proto::Reconfigure values) {
    if (values.only_first() && is_set_) return;
    values.clear_only_first();
    values.DiscardUnknownFields();
    is_set_ = is_set_ || values.ByteSizeLong() != 0;
    now_.MergeFrom(values);
    if (now_.tries_max() == 0) now_.set_tries_max(10);
  }
  [[nodiscard]] const proto::Reconfigure& now() const { return now_; }
  [[nodiscard]] proto::Configuration reply_in(unsigned version) const {
    proto::Configuration reply;
    // Both messages have the same fields.
    if (version >= 1) static_cast<void>(reply.ParseFromString(now_.SerializeAsString()));
    reply.set_tries_max(now_.tries_max());
    return reply;
  }
  [[nodiscard]] std::uint64_t longest_pause_ms() const {
    return std::max(now_.pause_ms(), now_.pause_max_ms());
  }
  [[nodiscard]] std::uint64_t pause_ms_after(std::uint64_t tries) const {
    std::uint64_t ms = now_.pause_ms();
    for (std::uint64_t i = 1; i < tries; ++i)
      ms = ms > longest_pause_ms() / 2 ? longest_pause_ms() : 2 * ms;
    return ms;
  }

 private:
  proto::Reconfigure now_;
  bool is_set_ = false;
};

}  // namespace atomix::sim::specified_tasks

// SPDX-License-Identifier: Apache-2.0
/// \file The results of a list of tasks as text: as its handle returns them, and as they follow
/// from replies and events.
#pragma once

#include "sim/service/resources/call_text.hpp"
#include "sim/service/resources/machine_messages.hpp"

#include "resources/tasks/tasks.hpp"
#include "resources/tasks/tasks.pb.h"

namespace atomix {

inline std::string fields_of(const tasks_config& c) {
  return sim::text_of_all(c.tries_max, c.pause, c.pause_max, c.time_limit, c.key_lifetime);
}
inline std::string fields_of(const listed_task<std::string>& t) {
  return sim::text_of_all(t.number, t.content, t.stage, t.tries, t.reason, t.key);
}
inline std::string fields_of(const scheduled_task<std::string>& t) {
  const auto next_ms = t.next ? t.next->time_since_epoch() / std::chrono::milliseconds{1} : 0;
  return sim::text_of_all(t.number, t.content, t.stage, next_ms, t.every, t.key);
}
inline std::string fields_of(const submitted_task& t) {
  return sim::text_of_all(t.number, t.is_done, t.stage, t.reason);
}
inline std::string fields_of(const task_counts& c) {
  return sim::text_of_all(c.waiting, c.assigned, c.failed, c.workers);
}
inline std::string fields_of(const failed_task<std::string>& task) {
  return sim::text_of_all(task.number, task.content, task.tries, task.reason);
}

}  // namespace atomix

namespace atomix::sim {

namespace tasks_proto = resources::tasks::proto;

inline std::string end_of_task(std::uint64_t request, const any_message& event) {
  const auto* e = message_as<tasks_proto::Ended>(event);
  if (e == nullptr || (e->request() == 0 ? e->task() : e->request()) != request) return {};
  if (!e->failed()) return as_text(absl::OkStatus());
  const absl::Status failure = absl::AbortedError(e->reason());
  return as_text(e->never_began() ? failure : unknown_outcome(failure));
}

inline std::string number_in(const tasks_proto::Submitted& reply) {
  return as_text(reply.task());
}

inline std::string submission_in(const tasks_proto::Submitted& reply) {
  const tasks_proto::KnownTask& known = reply.known();
  const auto stage =
      reply.has_known() && !known.is_done() ? std::optional{known.stage()} : std::nullopt;
  return text_of_all(reply.task(), known.is_done(), stage, known.reason());
}

/// Before version 2, a reply does not say whether the key was known.
inline bool has_right_flags(
    const submitted_task& got, const tasks_proto::Submitted& reply, const task_options& options) {
  if (got.was_known ? options.key.empty() : reply.has_known()) return false;
  if (reply.is_scheduled() && got.was_known) return false;
  return !got.at_became_delay || (options.at && !got.was_known && !reply.is_scheduled());
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/submission.hpp"

#include "resources/handle/reply.hpp"
#include "resources/tasks/machine.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

namespace atomix::resources::tasks {
namespace {

using time_of_day = std::chrono::system_clock::time_point;

// Converts to milliseconds, rounded up and never 0, which means "no time".
std::uint64_t ms_since_1970(time_of_day time) {
  if (time == time_of_day::max()) return std::numeric_limits<std::uint64_t>::max();
  const auto since = std::max(time.time_since_epoch(), time_of_day::duration{1});
  return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(since).count());
}

template <class Operation>
Operation submitting(std::string content, bool reports) {
  Operation op;
  op.set_content(std::move(content));
  op.set_reports(reports);
  return op;
}

}  // namespace

std::chrono::system_clock::time_point time_of_day_at(std::uint64_t ms) {
  using time_point = std::chrono::system_clock::time_point;
  constexpr std::uint64_t last = time_point::duration::max() / std::chrono::milliseconds{1};
  return ms > last ? time_point::max() : time_point{std::chrono::milliseconds{ms}};
}

absl::StatusOr<submission> encode_submission(
    const invoker& session, std::string content, bool reports, const task_options& options) {
  if (options.delay.count() < 0) return absl::InvalidArgumentError("A delay must not be negative.");
  if (options.every.count() < 0)
    return absl::InvalidArgumentError("The time between the runs of a task must not be negative.");
  const auto delay_ms = static_cast<std::uint64_t>(options.delay.count());
  const std::uint64_t at_ms = options.at ? ms_since_1970(*options.at) : 0;
  const auto planned = [&](auto op) {
    op.set_delay_ms(delay_ms);
    op.set_key(options.key);
    op.set_at_ms(at_ms);
    op.set_every_ms(static_cast<std::uint64_t>(options.every.count()));
    return submission{encode_op<machine::commands>(op), options.at.has_value()};
  };
  if (options.replace) return planned(submitting<proto::Replace>(std::move(content), reports));
  const std::optional<time_of_day> now = options.at ? session.time_of_day() : std::nullopt;
  if (options.every.count() != 0 || (options.at && !now))
    return planned(submitting<proto::Plan>(std::move(content), reports));
  // This clock may be wrong, so `at` is sent also if it seems to have passed. Only version 1, which
  // knows no time of day, goes by the time that is left.
  const std::uint64_t left_ms = now ? at_ms - std::min(at_ms, ms_since_1970(*now)) : 0;
  if (delay_ms == 0 && !options.at && options.key.empty()) {
    const auto plain = submitting<proto::Submit>(std::move(content), reports);
    return submission{encode_op<machine::commands>(plain)};
  }
  auto op = submitting<proto::Schedule>(std::move(content), reports);
  op.set_delay_ms(std::max(delay_ms, left_ms));
  op.set_key(options.key);
  if (options.at) {
    op.set_at_ms(at_ms);
    op.set_own_delay_ms(delay_ms);
  }
  return submission{encode_op<machine::commands>(op), options.at.has_value()};
}

absl::StatusOr<submitted_task> decode_submission(
    const absl::StatusOr<outcome>& reply, bool has_time) {
  const auto message = parse_reply<proto::Submitted>(reply);
  if (!message.ok()) return message.status();
  submitted_task found{index_t{message->task()}};
  found.was_known = found.number != reply->index;
  found.at_became_delay = has_time && !found.was_known && !message->is_scheduled();
  found.is_done = message->known().is_done();
  found.reason = message->known().reason();
  if (message->has_known() && !found.is_done)
    found.stage = static_cast<task_stage>(message->known().stage());
  return found;
}

}  // namespace atomix::resources::tasks

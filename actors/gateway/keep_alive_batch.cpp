// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/keep_alive_batch.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {

std::optional<keep_alive_batch::time_point> keep_alive_batch::add(
    const log::KeepAlive& k, std::uint64_t timeout_ms, time_point now) {
  constexpr std::uint64_t wait_ms_max = 1000;
  // A large batch is sent at once: many clients need the time to reconnect after a leader change.
  const std::size_t batch_max = drawn(constant::keep_alive_batch_max, 100);
  ATOMIX_CHECK(timeout_ms > 0, "a keep-alive waits only if the timeout of its session is known");
  const bool was_empty = newest_.empty();
  progress& p = newest_[k.session()];
  p.replies_seen = std::max(p.replies_seen, k.replies_seen());
  p.events_seen = std::max(p.events_seen, k.events_seen());
  p.sent_ms = std::max(p.sent_ms, k.sent_ms());
  const auto wait_ms = newest_.size() >= batch_max ? 0 : std::min(wait_ms_max, timeout_ms / 5);
  const time_point due = now + std::chrono::milliseconds{wait_ms};
  if (!was_empty && due_ <= due) return std::nullopt;
  due_ = due;
  return due;
}

std::optional<std::string> keep_alive_batch::take_due(time_point now) {
  if (newest_.empty() || now < due_) return std::nullopt;
  if (newest_.size() > 1) sometimes(probe::keep_alives_gathered);
  log::Entry e;
  for (const auto& [session, p] : std::exchange(newest_, {})) {
    log::KeepAlive& k = *e.mutable_keep_alives()->add_sessions();
    k.set_session(session);
    k.set_replies_seen(p.replies_seen);
    k.set_events_seen(p.events_seen);
    k.set_sent_ms(p.sent_ms);
  }
  return e.SerializeAsString();
}

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_keep_alives.hpp"

#include "resources/session.pb.h"

#include "raft/base/probe.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::chrono::milliseconds longest_wait{1000};
constexpr std::size_t together_max = 10'000;  // of about 20 bytes each

/// A keep-alive is urgent if its client must learn at once whether the session is alive, or if it
/// acknowledges events: other clients may wait for that, and unacknowledged events use memory.
bool is_urgent(attachment& a, const log::KeepAlive& k) {
  const bool is_first = !std::exchange(a.has_kept, true) || a.timeout_ms == 0;
  return std::exchange(a.events_seen, k.events_seen()) != k.events_seen() || is_first;
}

}  // namespace

bool gather(gateway_self self, session_id session, attachment& a, const std::string& entry) {
  auto& s = self->state;
  log::Entry e;
  if (!s.known.features.contains(feature_keep_alives) || !e.ParseFromString(entry)) return false;
  const log::KeepAlive& k = e.keep_alive();
  if (session_id{k.session()} != session || is_urgent(a, k)) return false;
  const bool others_wait = !s.alive.empty();
  sign_of_life& newest = s.alive[session];
  newest.replies_seen = std::max(newest.replies_seen, k.replies_seen());
  newest.events_seen = std::max(newest.events_seen, k.events_seen());
  newest.sent_ms = std::max(newest.sent_ms, k.sent_ms());
  const std::chrono::milliseconds wait =
      s.alive.size() >= together_max
          ? std::chrono::milliseconds{0}
          : std::min(longest_wait, std::chrono::milliseconds{a.timeout_ms / 5});
  const auto due = self->clock().now() + wait;
  if (others_wait && s.alive_due <= due) return true;
  s.alive_due = due;
  self->scheduled_send(gateway_actor{self}, due, keep_alives_due{});
  return true;
}

void propose_gathered(gateway_self self) {
  auto& s = self->state;
  if (s.alive.empty() || self->clock().now() < s.alive_due) return;
  if (s.alive.size() > 1) sometimes(probe::keep_alives_gathered);
  log::Entry e;
  for (const auto& [session, newest] : std::exchange(s.alive, {})) {
    log::KeepAlive& k = *e.mutable_keep_alives()->add_sessions();
    k.set_session(session.value());
    k.set_replies_seen(newest.replies_seen);
    k.set_events_seen(newest.events_seen);
    k.set_sent_ms(newest.sent_ms);
  }
  s.commands.emplace_back(e.SerializeAsString());
  s.this_turn.gather();
}

}  // namespace atomix::actors

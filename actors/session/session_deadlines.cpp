// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_deadlines.hpp"

#include <algorithm>

namespace atomix::actors::deadlines {
namespace {

constexpr std::uint64_t first_round_ms_max = 300;
constexpr std::uint64_t dial_ms_max = 1000;
constexpr std::uint64_t greeting_ms_max = 500;
constexpr std::uint64_t leaderless_ms_max = 1000;
constexpr std::uint64_t resend_ms = 2000;
constexpr std::uint64_t close_ms_max = 1000;

bool is_attached(const session_actor_state& s) {
  return s.link.phase == link_phase::attached;
}

bool is_greeted(const session_actor_state& s) {
  return s.link.phase == link_phase::greeted || is_attached(s);
}

std::uint64_t calls_wait_since(const session_actor_state& s) {
  if (!s.live) return never;
  const auto& calls = s.live->calls;
  return std::min(
      calls.commands.empty() ? never : calls.command_waits_ms,
      calls.queries.empty() ? never : calls.query_waits_ms);
}

}  // namespace

std::uint64_t close(const session_actor_state& s) {
  return s.closing_ms != 0 ? s.closing_ms + close_ms_max : never;
}

std::uint64_t expiry(std::uint64_t confirmed_ms, std::uint64_t timeout_ms) {
  return confirmed_ms + timeout_ms - timeout_ms / 10;
}

std::uint64_t expiry(const session_actor_state& s) {
  return s.live ? expiry(s.live->kept.confirmed_ms, s.live->timeout_ms) : never;
}

std::uint64_t early_calls(const session_actor_state& s) {
  const auto& early = s.opening.early;
  const bool wait = s.opening.follows_another && !early.empty();
  return wait ? early.front().since_ms + s.options.timeout_ms : never;
}

std::size_t servers(const session_actor_state& s) {
  return std::max(s.options.servers.size(), s.search.members.size());
}

bool is_first_round(const session_actor_state& s) {
  return s.search.failures < servers(s);
}

std::uint64_t dial(const session_actor_state& s) {
  return s.link.phase == link_phase::idle ? s.search.retry_ms : never;
}

std::uint64_t silence(const session_actor_state& s) {
  switch (s.link.phase) {
    case link_phase::idle:
      return never;
    case link_phase::dialling:
      return s.link.since_ms + (is_first_round(s) ? first_round_ms_max : dial_ms_max);
    case link_phase::greeting:
      return s.link.since_ms + greeting_ms_max;
    case link_phase::greeted:
    case link_phase::attached:
      // Who was not asked for a sign of life, since we slept ourselves, is not silent.
      return s.link.asked_ms > s.link.heard_ms
                 ? s.link.asked_ms + s.options.silence_ms - s.options.ping_ms
                 : never;
  }
  return never;
}

std::uint64_t leaderless(const session_actor_state& s) {
  if (s.link.phase != link_phase::greeted) return never;
  return s.link.since_ms + (is_first_round(s) ? first_round_ms_max : leaderless_ms_max);
}

// Sooner while a call waits: the client then leaves a stopped leader when the next one is elected.
std::uint64_t ping(const session_actor_state& s) {
  if (!is_greeted(s)) return never;
  const std::uint64_t last = std::max(s.link.heard_ms, s.link.pinged_ms);
  const std::uint64_t waits = calls_wait_since(s);
  const std::uint64_t idle = last + s.options.ping_ms;
  return waits == never ? idle : std::min(idle, std::max(last, waits) + s.options.ping_ms / 3);
}

std::uint64_t calls(const session_actor_state& s) {
  if (!is_attached(s)) return never;
  if (!s.live) return s.link.since_ms + resend_ms;
  const std::uint64_t waits = calls_wait_since(s);
  return waits == never ? never : waits + resend_ms;
}

std::uint64_t kept(const session_actor_state& s) {
  const bool waits = s.live && s.live->kept.waiting_ms != 0;
  return is_attached(s) && waits ? s.live->kept.waiting_ms + resend_ms : never;
}

std::uint64_t keep_alive(const session_actor_state& s) {
  if (!is_attached(s) || !s.live) return never;
  return s.live->kept.sent_ms + std::max<std::uint64_t>(s.live->timeout_ms / 4, 50);
}

std::uint64_t next(const session_actor_state& s) {
  return std::min(
      {close(s),
       expiry(s),
       early_calls(s),
       dial(s),
       silence(s),
       leaderless(s),
       ping(s),
       calls(s),
       kept(s),
       keep_alive(s)});
}

}  // namespace atomix::actors::deadlines

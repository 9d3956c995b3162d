// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/call_generator.hpp"

#include "sim/service/resources/expected_call.hpp"

#include <absl/strings/str_cat.h>

#include <limits>

namespace atomix::sim {
namespace {

/// One value is empty, because an empty string must not be confused with an absent one.
constexpr const char* common_values[] = {"", "a", "b"};

}  // namespace

void call_generator::read_outcome() {
  const absl::Status registered = monitor()->check_registrations();
  if (registered.ok()) return look();
  wait_for(ready_future<void>(registered));
}

bool call_generator::has_own_calls() const {
  return monitor()->has_own_calls();
}

void call_generator::remove() {
  const bool is_forced = removals_++ % 2 == 0;
  expected_call{by(), monitor(), {}}.from(noted(
      is_forced ? untyped().force_destroy() : untyped().destroy(), beliefs().begin_revocation()));
}

void call_generator::wait_for_events() {
  const auto inspect = [this, by_now = monitor()->now(), at = monitor()](const absl::Status& how) {
    if (how.ok() && !at->has_barrier_after(by_now))
      by().report("handles", "events_handled returned before the cluster had answered");
  };
  wait_for(untyped().events_handled(), inspect);
}

std::string call_generator::draw_text(prng& rng) {
  if (rng.chance(1, 2)) return common_values[rng.below(std::size(common_values))];
  return absl::StrCat(parts_.client, " ", ++written_);
}

std::optional<std::string> call_generator::draw_optional_text(prng& rng) {
  if (rng.chance(1, 4)) return std::nullopt;
  return draw_text(rng);
}

std::chrono::milliseconds call_generator::draw_time_to_live(prng& rng) const {
  if (!has_everything() || rng.chance(1, 2)) return {};
  const auto ms = static_cast<std::int64_t>(rng.between(1, 2'000));
  if (ms % 32 == 1) return std::chrono::milliseconds{-1};
  // Some durations need more than 32 bits of milliseconds, and some are the largest possible.
  if (ms % 32 == 0) return std::chrono::milliseconds{std::numeric_limits<std::int64_t>::max()};
  return std::chrono::milliseconds{ms % 4 == 0 ? ms + (std::int64_t{1} << 32U) : ms};
}

std::chrono::milliseconds call_generator::draw_timeout(prng& rng, std::uint64_t limit_ms) const {
  if (has_everything() && rng.chance(1, 32)) return std::chrono::milliseconds{-1};
  return std::chrono::milliseconds{rng.chance(1, 16) ? 0 : rng.below(limit_ms)};
}

freshness call_generator::draw_level(prng& rng) {
  constexpr freshness levels[] = {
      std::nullopt, consistency::atomic, consistency::sequential, consistency::local};
  return levels[rng.below(std::size(levels))];
}

}  // namespace atomix::sim

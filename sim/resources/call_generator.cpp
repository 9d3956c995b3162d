// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/call_generator.hpp"

#include <absl/strings/str_cat.h>

#include <limits>

namespace atomix::sim {
namespace {

/// One of them is empty: that is a text like any other, and not none.
constexpr const char* common_values[] = {"", "a", "b"};

}  // namespace

std::string call_generator::draw_text(prng& chance) {
  if (chance.chance(1, 2)) return common_values[chance.below(std::size(common_values))];
  return absl::StrCat(parts_.client, " ", ++written_);
}

std::optional<std::string> call_generator::draw_optional_text(prng& chance) {
  if (chance.chance(1, 4)) return std::nullopt;
  return draw_text(chance);
}

std::chrono::milliseconds call_generator::draw_time_to_live(prng& chance) const {
  if (!has_everything() || chance.chance(1, 2)) return {};
  const auto ms = static_cast<std::int64_t>(chance.between(1, 2'000));
  // Some last for more milliseconds than 32 bits hold, some beyond the end of time.
  if (ms % 32 == 0) return std::chrono::milliseconds{std::numeric_limits<std::int64_t>::max()};
  return std::chrono::milliseconds{ms % 4 == 0 ? ms + (std::int64_t{1} << 32U) : ms};
}

consistency call_generator::draw_level(prng& chance) {
  constexpr consistency levels[] = {
      consistency::atomic, consistency::sequential, consistency::local};
  return levels[chance.below(std::size(levels))];
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/logged_errors.hpp"

#include <absl/strings/match.h>

#include <algorithm>

namespace atomix::sim {

bool is_explained(const std::string& error, const error_causes& causes) {
  const auto says = [&error](absl::string_view words) {
    return absl::StrContains(error, words);
  };
  // The checks "log" and "reported differences exist" judge these.
  if (error.ends_with(". It stops.") || says("This replica stops;") || says("differs from that on"))
    return true;
  if (error.starts_with("the log waits for room")) return causes.has_failed_write;
  if (says("is no data directory any more")) return !causes.lost_files.empty();
  if (!error.starts_with("a file is damaged")) return false;
  // A changed byte makes no file disappear.
  if (says("does not exist") || says("is missing.") || says("is missing, although"))
    return std::ranges::any_of(causes.lost_files, says);
  return causes.has_damage || std::ranges::any_of(causes.media.alterations(), says);
}

}  // namespace atomix::sim

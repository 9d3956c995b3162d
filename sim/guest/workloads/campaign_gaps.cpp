// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/workloads/campaign_gaps.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::guest {

namespace {

std::uint64_t sum_named(const guest_counts& counts, const char* name) {
  const auto found = counts.find(name);
  return found == counts.end() ? 0 : found->second;
}

}  // namespace

std::optional<unchecked_part> call_without_success(const guest_counts& counts) {
  constexpr std::uint64_t often = 20;
  const std::uint64_t sent = sum_named(counts, sent_cas);
  if (sent < often || sum_named(counts, answered_cas) != 0) return std::nullopt;
  return unchecked_part{
      absl::StrCat("none of the ", sent, " calls of cas succeeded, so cas was not checked"),
      "Read in a trace why they fail. A cas that finds another value must answer ok, with false. "
      "If the system has no cas, choose the calls \"register-without-cas\"."};
}

std::optional<unchecked_part> lack_of_work(const guest_counts& counts) {
  const std::uint64_t starts = sum_named(counts, "starts");
  if (starts == 0 || sum_named(counts, empty_starts) != starts) return std::nullopt;
  return unchecked_part{
      "no fault had any effect: each command ended at once, without a file in /data, a socket, or "
      "a second thread or process",
      "Read its output in a trace. If its exit code is the whole test, choose the faults "
      "\"none\"."};
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file What the counts of all guests of a campaign show to be unchecked.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace atomix::guest {

/// The sums of `guest_totals::counts`.
using guest_counts = std::map<std::string, std::uint64_t>;

/// Each run needs a success of every other kind of call: in its last calls, or as its only write.
inline constexpr const char* sent_cas = "cas calls";
inline constexpr const char* answered_cas = "cas calls with ok";
/// The starts that ended at once, without a file, a socket, or a second thread or process.
inline constexpr const char* empty_starts = "empty starts";

struct unchecked_part {
  std::string reason;
  std::string remedy;
};

/// Returns a kind of call that was sent often, and has never succeeded.
[[nodiscard]] std::optional<unchecked_part> call_without_success(const guest_counts& counts);
/// Returns why faults were in vain, if no guest has done anything that they could disturb.
[[nodiscard]] std::optional<unchecked_part> lack_of_work(const guest_counts& counts);

}  // namespace atomix::guest

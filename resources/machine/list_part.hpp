// SPDX-License-Identifier: Apache-2.0
/// \file Chooses the items of a list that one answer holds.
#pragma once

#include "resources/machine/answer_limit.hpp"

#include <absl/status/statusor.h>

#include <cstdint>

namespace atomix::resources {

/// Returns the end of the first `limit` items (0: all). It copies nothing, so a refusal does not
/// hold up the member.
/// Errors: resource_exhausted – the sum of `bytes_of` exceeds `bytes_max`.
template <class Iterator, class BytesOf>
[[nodiscard]] absl::StatusOr<Iterator> end_of_part(
    Iterator at,
    Iterator end,
    std::uint64_t limit,
    std::uint64_t bytes_max,
    const BytesOf& bytes_of) {
  std::uint64_t bytes = 0;
  for (std::uint64_t count = 0; at != end && (limit == 0 || count < limit); ++at, ++count) {
    bytes += bytes_of(*at);
    if (bytes > bytes_max) return answer_too_large();
  }
  return at;
}

}  // namespace atomix::resources

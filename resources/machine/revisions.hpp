// SPDX-License-Identifier: Apache-2.0
/// \file Revisions of stores are never used twice, although stores are deleted and clusters are
/// restored.
/// Internal: installed only because other headers need it.
#pragma once

#include "raft/base/ids.hpp"

#include <cstdint>

namespace atomix::resources {

/// Optional: `static constexpr type_version keeps_revisions_since`, the version of the type from
/// which its revisions outlive a deletion and a restore. Its commands then get `used_revision`,
/// `principal` and `session_salt` in their context.
template <class M>
concept keeps_revisions = requires { M::keeps_revisions_since; };

/// Returns the revision at which a store continues if it has `revision` when its cluster is
/// restored at `index`.
///
/// That index is the time of day in microseconds. It has 16 digits, and JSON encoders round
/// beyond 14. So the result counts from 2026, at 100,000 revisions a second.
[[nodiscard]] constexpr std::uint64_t revision_after_restore(
    std::uint64_t revision, index_t index) {
  constexpr std::uint64_t start_of_2026_us = 1'767'225'600'000'000;
  const std::uint64_t shorter =
      index.value() > start_of_2026_us ? (index.value() - start_of_2026_us) / 10 : 0;
  return revision < shorter ? shorter : index.value();
}

}  // namespace atomix::resources

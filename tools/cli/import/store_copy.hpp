// SPDX-License-Identifier: Apache-2.0
/// \file Makes a store equal to an etcd, by one pass over the keys of both.
#pragma once

#include "tools/cli/import/import_target.hpp"

namespace atomix::tools::etcd_import {

struct copy_counts {
  std::uint64_t written = 0;
  std::uint64_t surplus = 0;  ///< keys of the store that the source lacks
};

/// Writes the keys and leases of `from`, and shows the progress. With `catches_up` it leaves out
/// entries that the store has already, and removes what the source lacks.
/// Requires: the import has begun, and `before` was its answer. It does not finish the import.
[[nodiscard]] absl::StatusOr<copy_counts> copy_store(
    etcd_source& from, import_target& to, const kv::Usage& before, bool catches_up);

}  // namespace atomix::tools::etcd_import

// SPDX-License-Identifier: Apache-2.0
/// \file A store while only imports have written to it, as plainly as possible.
#pragma once

#include "sim/service/resources/store/specified_keys.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>

namespace atomix::sim {

struct specified_copy {
  std::int64_t source = 0;  ///< the revision of the source; 0: the store is no copy
  std::int64_t shown = 0;   ///< the last revision that readers could see
  session_id importer;
  bool is_unfinished = false;
  std::map<std::int64_t, std::uint64_t> leases;  ///< the time to live of each
  std::uint64_t cluster_id = 0;                  ///< of the source; 0: not known

  /// Records the source that the part names. Returns false if the copy is of another one.
  [[nodiscard]] bool take_source_of(const store_proto::Import& part);
  /// Applies one part to this copy and to `keys`. Both are useless after an error. The quota is not
  /// checked.
  [[nodiscard]] absl::StatusCode add(
      const store_proto::Import& part,
      session_id from,
      specified_keys& keys,
      std::uint64_t keys_max);
};

[[nodiscard]] bool is_well_formed(const store_proto::Import& part);

}  // namespace atomix::sim

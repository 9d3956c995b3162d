// SPDX-License-Identifier: Apache-2.0
/// \file What members compare: the hashes of one slice of the resources, after one entry.
#pragma once

#include "resources/host/directory.hpp"

#include "raft/base/ids.hpp"

#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

/// Where the next slice of the state begins that replicas hash and compare: a resource, and a
/// position in it. `bytes` is the slice's approximate size. The log stores these fields in
/// `log::Compare`. The default is the beginning of the first resource.
struct slice_start {
  resources::resource_number resource = 0;
  std::string position;
  std::uint64_t bytes = 0;
  friend auto operator<=>(const slice_start&, const slice_start&) = default;
};

/// A comparison that a leader asks for without an entry. Many follow the same entry, so the index
/// alone does not identify one.
struct quiet_round {
  std::uint64_t number = 0;  ///< the leader counts them
  slice_start from;
  friend auto operator<=>(const quiet_round&, const quiet_round&) = default;
};

struct resource_hash {
  resources::resource_number resource = 0;
  std::uint64_t hash = 0;  ///< of its name and type, and of its part of the slice
  friend bool operator==(const resource_hash&, const resource_hash&) = default;
};

/// What one member tells the others.
struct state_hashes {
  index_t index;
  std::vector<resource_hash> all;         ///< ascending by resource
  bool is_independent = false;            ///< see actors/node/independence.hpp
  std::optional<quiet_round> quiet = {};  ///< none: the entry at `index` names the slice
};

/// What a member knows of its own slice.
struct hashed_slice {
  state_hashes hashes;
  std::vector<std::string> names;  ///< the names of the hashed resources, shortened
  slice_start from;
  std::optional<slice_start> next;  ///< none: this slice was the last one
  index_t loaded = {};  ///< the last snapshot that the state was loaded from; none: no snapshot
  std::chrono::nanoseconds took = {};  ///< the time of hashing; measured only in quiet rounds
};

}  // namespace atomix::actors

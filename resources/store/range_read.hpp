// SPDX-License-Identifier: Apache-2.0
/// \file Reads a range of any size at one revision, slice by slice.
#pragma once

#include "resources/store/known_counts.hpp"
#include "resources/store/remote.hpp"

namespace atomix::resources::store {

struct range_request {
  proto::Range range;
  consistency level = consistency::atomic;
  bool counts_all = true;  ///< false: it stops at the limit, and `count` is meaningless
  /// Asked before each further slice, with the bytes read so far. An error ends the read.
  std::function<absl::Status(std::uint64_t bytes)> may_go_on = nullptr;
  std::shared_ptr<known_counts> counts = nullptr;  ///< used on the session's thread
  bool packs = false;  ///< return entries in `packed`, unless they are filtered or sorted
  /// A packed read with a limit takes no further entries beyond this size, and sets `more`. It may
  /// go on counting. 0: no such size.
  std::uint64_t page_bytes_max = 0;
};

struct range_answer {
  proto::RangeResult result;  ///< its header has the present revision at the first slice
  std::uint64_t store = 0;
  std::vector<std::string> packed = {};  ///< in place of `result.kvs`: see packed_entries.hpp
  std::size_t packed_entries = 0;
};

/// Reads the range. A read of the current revision restarts, a few times, if a compaction overtakes
/// it.
void read_range(remote from, range_request request, receiver<range_answer> done);

}  // namespace atomix::resources::store

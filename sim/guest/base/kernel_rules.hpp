// SPDX-License-Identifier: Apache-2.0
/// \file What the seed chooses of the guests' kernel, where Linux allows several behaviours.
#pragma once

#include "sim/guest/base/guest_clock.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>

namespace atomix::guest {

/// The defaults are the mildest choices. A role's `prepare` runs with them.
struct kernel_rules {
  [[nodiscard]] static kernel_rules drawn(prng rng);

  moment mean_sync_time = 0;           ///< comes on top of the disk's, once the node is ready
  std::uint64_t preempted_one_in = 0;  ///< so often others run before a call returns; 0: never
  std::uint64_t late_one_in = 0;       ///< so often a call returns late; 0: never
  int send_buffer_bytes = 0;           ///< of TCP; 0: those of `socket_options`
  int receive_buffer_bytes = 0;        ///< of TCP
  std::uint64_t order_of_names = 0;    ///< in the directories of /data; 0: sorted
};

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file How the guests' kernel behaves in one run. The defaults are those of version 0, which
/// earlier scenario files need.
#pragma once

#include "sim/guest/base/guest_clock.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>

namespace atomix::guest {

struct kernel_rules {
  /// Returns the rules of that version, with the kindest choices.
  [[nodiscard]] static kernel_rules of_version(std::uint64_t version);
  /// Returns the rules of that version, with choices that Linux may make too.
  [[nodiscard]] static kernel_rules drawn(std::uint64_t version, prng chance);

  // What the version decides.
  /// A sync blocks only its thread, and covers only its range and the writes before it.
  bool has_exact_syncs = false;
  bool has_short_writes = false;
  bool continues_ids = false;  ///< of processes, until a power cut
  bool has_time_wait = false;
  bool finds_lock_cycles = false;
  bool charges_idle_calls = false;  ///< a loop of calls that find nothing lets time pass
  /// The most that a yield or such a call costs. A loop may also work between two of them.
  moment longest_idle_call = 1'024 * microsecond;
  bool has_fixed_folder = false;  ///< the working directory has the same path everywhere
  /// Named pipes, terminals, pidfd, memfd, `TCP_CONGESTION`, and the statistics in /proc.
  bool has_later_calls = false;

  // What the seed chooses.
  moment mean_sync_time = 0;           ///< comes on top of the disk's, once the node is ready
  std::uint64_t preempted_one_in = 0;  ///< so often others run before a call returns; 0: never
  std::uint64_t late_one_in = 0;       ///< so often a call returns late; 0: never
  int send_buffer_bytes = 0;           ///< of TCP; 0: those of `socket_options`
  int receive_buffer_bytes = 0;        ///< of TCP
  std::uint64_t order_of_names = 0;    ///< in the directories of /data; 0: sorted
};

}  // namespace atomix::guest

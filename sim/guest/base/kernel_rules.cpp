// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/base/kernel_rules.hpp"

namespace atomix::guest {

kernel_rules kernel_rules::drawn(prng rng) {
  // A new connection of Linux has these over Ethernet. They grow up to several MiB.
  constexpr int first_send_buffer = 87'040;
  constexpr int first_receive_buffer = 131'072;
  kernel_rules rules;
  rules.mean_sync_time = millisecond;
  const bool is_mild = rng.chance(1, 4);
  if (is_mild) return rules;
  rules.mean_sync_time <<= 2 * rng.below(3);
  rules.preempted_one_in = std::uint64_t{2} << rng.below(4);
  rules.late_one_in = std::uint64_t{128} << 2 * rng.below(3);
  const int growth = rng.chance(1, 2) ? 1 : 2 << rng.below(5);
  rules.send_buffer_bytes = growth * first_send_buffer;
  rules.receive_buffer_bytes = growth * first_receive_buffer;
  rules.order_of_names = rng.next();
  return rules;
}

}  // namespace atomix::guest

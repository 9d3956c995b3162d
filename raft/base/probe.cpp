// SPDX-License-Identifier: Apache-2.0
#include "raft/base/probe.hpp"

#ifdef ATOMIX_SIMULATION

#include <utility>

namespace atomix {
namespace {
thread_local probe_counts present_counts{};
}  // namespace

void sometimes(probe what) {
  ++present_counts[static_cast<std::size_t>(what)];
}

probe_counts take_probes() {
  return std::exchange(present_counts, {});
}

uncounted::uncounted() : before_(present_counts) {}
uncounted::~uncounted() {
  present_counts = before_;
}

}  // namespace atomix

#endif

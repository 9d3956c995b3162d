// SPDX-License-Identifier: Apache-2.0
#include "instrumentation/planted.hpp"

#ifdef ATOMIX_SIMULATION

namespace atomix {
namespace {
bug present_bug = bug::none;
}  // namespace

void plant(bug b) {
  present_bug = b;
}

bool planted(bug b) {
  return present_bug == b;
}

}  // namespace atomix

#endif

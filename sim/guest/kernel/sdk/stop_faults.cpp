// SPDX-License-Identifier: Apache-2.0
// The program of $ANTITHESIS_STOP_FAULTS. A test asks for a period without faults, and the next one
// begins when the faults of the run end.
#include "sim/guest/kernel/sdk/requests.hpp"

#include <asm/unistd.h>

extern "C" void await_calm() {
  using atomix::guest::system_call;
  system_call(__NR_exit_group, -system_call(__NR_prctl, atomix::guest::pr_await_calm));
}

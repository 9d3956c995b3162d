// SPDX-License-Identifier: Apache-2.0
// The system calls that open the descriptor of a process, and send signals through it.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/process_file.hpp"
#include "sim/guest/kernel/signals.hpp"

#include <memory>

namespace atomix::guest {

namespace {

word sys_pidfd_open(thread& t, pid_t id, int flags) {
  require(id > 0 && (flags & ~O_NONBLOCK) == 0, EINVAL);
  require(t.node.processes.contains(id), ESRCH);
  return add_descriptor(
      *t.owner, std::make_shared<process_file>(t.node.processes.at(id), flags), O_CLOEXEC);
}

word sys_pidfd_send_signal(thread& t, int descriptor, int signal, address info, unsigned flags) {
  const pid_t id = process_file::id_at(t, descriptor);
  require(flags == 0 && signal >= 0 && signal <= last_signal, EINVAL);
  require(t.node.processes.contains(id), ESRCH);
  const siginfo_t sent =
      info == 0 ? signal_from(t.owner->id, signal) : t.real->get<siginfo_t>(info);
  require(sent.si_signo == signal, EINVAL);
  const std::shared_ptr<process> target = t.node.processes.at(id);
  if (signal != 0) send_signal(t.node, *target, sent);
  return 0;
}

}  // namespace

void add_pidfd_calls(call_table& table) {
  table.add(SYS_pidfd_open, sys_pidfd_open);
  table.add(SYS_pidfd_send_signal, sys_pidfd_send_signal);
}

}  // namespace atomix::guest

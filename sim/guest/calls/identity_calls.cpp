// SPDX-License-Identifier: Apache-2.0
// The system calls that describe the host, and the limits of a process.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/invented_volume.hpp"
#include "sim/guest/kernel/sdk/requests.hpp"
#include "sim/guest/tracing/processor.hpp"

#include <absl/strings/str_cat.h>
#include <sys/prctl.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>

namespace atomix::guest {

namespace {

word sys_uname(thread& t, address to) {
  utsname told{"Linux", "", "6.1.0", "#1 simulated", "x86_64", "(none)"};
  t.node.setup.host_name.copy(told.nodename, sizeof told.nodename - 1);
  t.real->write(to, bytes_of(told));
  return 0;
}

word sys_sysinfo(thread& t, address to) {
  struct sysinfo told{};
  told.uptime = t.node.clock.now() / second;
  told.totalram = told.freeram = memory_of_node;
  told.procs = static_cast<unsigned short>(t.node.threads.size());
  told.mem_unit = 1;
  t.real->write(to, bytes_of(told));
  return 0;
}

// Only the limit of descriptors has an effect.
word sys_prlimit64(thread& t, pid_t id, unsigned resource, address wanted, address old) {
  require(id == 0 || t.node.processes.contains(id), ESRCH);
  require(resource < RLIM_NLIMITS, EINVAL);
  rlimit& limit = (id == 0 ? t.owner : t.node.processes.at(id))->limits.at(resource);
  const rlimit next = wanted == 0 ? limit : t.real->get<rlimit>(wanted);
  require(next.rlim_cur <= next.rlim_max, EINVAL);
  require(next.rlim_max <= limit.rlim_max, EPERM);
  t.real->put(old, std::exchange(limit, next));
  return 0;
}

// Linux returns the size of its whole buffer, which ends in zeros.
word tell_auxiliary_vector(thread& t, address to, std::size_t size) {
  constexpr std::size_t buffer_bytes = 416;
  require(t.argument(3) == 0 && t.argument(4) == 0, EINVAL);
  std::string vector = t.owner->memory->auxiliary_vector;
  vector.resize(std::min(size, buffer_bytes));
  t.real->write(to, vector);
  return buffer_bytes;
}

word take_sdk_message(thread& t, address from, word size) {
  constexpr word bytes_max = word{16} << 20U;
  std::string message = t.real->read(from, std::min(size, bytes_max));
  t.node.mix(number_of_path(message));
  std::ranges::replace(message, '\n', ' ');
  t.node.setup.on_line(output::assertions, message);
  return 0;
}

word await_calm(thread& t) {
  const auto attempt = [&has_faults = t.node.setup.has_faults] {
    return has_faults && has_faults() ? std::nullopt : std::optional<word>{0};
  };
  return wait_for(t, {.attempt = attempt, .restarts = true});
}

word sys_prctl(thread& t, int option, word argument) {
  constexpr std::size_t name_bytes = 16;
  constexpr int pr_get_auxv = 0x4155'5856;  // in the headers from Linux 6.4 on
  switch (option) {
    case pr_get_auxv:
      return tell_auxiliary_vector(t, argument, static_cast<std::size_t>(t.argument(2)));
    case pr_sdk_message:
      return take_sdk_message(t, argument, t.argument(2));
    case pr_await_calm:
      return await_calm(t);
    case PR_SET_NAME:
      t.name = t.real->read_text(argument).substr(0, name_bytes - 1);
      return 0;
    case PR_GET_NAME:
      t.real->write(argument, t.name + std::string(name_bytes - t.name.size(), '\0'));
      return 0;
    case PR_SET_PDEATHSIG:
      require(argument >= 0 && argument <= last_signal, EINVAL);
      t.owner->own.signal_at_parents_end = static_cast<int>(argument);
      return 0;
    case PR_SET_KEEPCAPS:
      if (t.owner->who.is_root()) t.owner->who.keeps_capabilities = argument != 0;
      return 0;
    case PR_SET_VMA:
    case PR_SET_DUMPABLE:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_THP_DISABLE:
    case PR_SET_TIMERSLACK:
    case PR_CAPBSET_DROP:
    case PR_CAPBSET_READ:
    case PR_CAP_AMBIENT:
    case PR_GET_SECUREBITS:
    case PR_GET_NO_NEW_PRIVS:
      return 0;
    default:
      refuse_variant(t, absl::StrCat("prctl with option ", option), EINVAL);
  }
}

word sys_sched_getaffinity(thread& t, pid_t /*id*/, unsigned size, address to) {
  constexpr std::uint64_t all = (1U << unsigned{processor_count}) - 1;
  require(size >= sizeof all, EINVAL);
  t.real->put(to, all);
  return sizeof all;
}

word sys_getcpu(thread& t, address first, address other) {
  t.real->put(first, 0);
  t.real->put(other, 0);
  return 0;
}

word sys_getrandom(thread& t, address to, word size) {
  const std::string bytes = t.node.random_bytes(std::min(size, word{32} << 20U));
  t.real->write(to, bytes);
  return std::ssize(bytes);
}

}  // namespace

void add_identity_calls(call_table& table) {
  table.add_constant(
      {SYS_chroot, SYS_mount, SYS_sethostname, SYS_settimeofday, SYS_clock_settime}, -EPERM);
  table.add(SYS_uname, sys_uname);
  table.add(SYS_sysinfo, sys_sysinfo);
  table.add(SYS_prlimit64, sys_prlimit64);
  table.add(
      SYS_getrlimit, +[](thread& t, unsigned resource, address old) {
        return sys_prlimit64(t, 0, resource, 0, old);
      });
  table.add(
      SYS_setrlimit, +[](thread& t, unsigned resource, address wanted) {
        return sys_prlimit64(t, 0, resource, wanted, 0);
      });
  table.add(SYS_prctl, sys_prctl);
  table.add(SYS_getrandom, sys_getrandom);
  table.add(SYS_sched_getaffinity, sys_sched_getaffinity);
  table.add(SYS_getcpu, sys_getcpu);
  table.add(
      SYS_sched_getparam,
      +[](thread& t, pid_t /*id*/, address to) { return sys_getcpu(t, to, 0); });
  // The seed picks the next thread, whatever its priority.
  table.add_constant({SYS_getpriority}, 20);
  table.add_constant(
      {SYS_sched_getscheduler,
       SYS_sched_get_priority_min,
       SYS_sched_get_priority_max,
       SYS_ioprio_get},
      0);
  table.add_ignored(
      {SYS_setpriority,
       SYS_sched_setaffinity,
       SYS_sched_setscheduler,
       SYS_sched_setparam,
       SYS_ioprio_set});
  // The C library asks at each start, and needs no restartable sequences.
  table.add_constant({SYS_rseq}, -ENOSYS);
}

}  // namespace atomix::guest

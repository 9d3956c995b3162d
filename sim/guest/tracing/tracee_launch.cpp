// SPDX-License-Identifier: Apache-2.0
// The start of a real process, up to the moment at which it can no longer reach the real world.
#include "sim/guest/tracing/tracee.hpp"

#include <asm/prctl.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

constexpr int descriptor_of_program = 3;
constexpr int descriptor_of_pages = 4;

/// The child shares this with the simulator until its `execve`.
struct launch_order {
  int program;
  int pages;
  pid_t parent;
  std::vector<const char*> arguments;
  std::vector<const char*> environment;
  const char* failed_to = nullptr;
  int error = 0;
};

std::vector<const char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<const char*> all(texts.size() + 1);
  std::ranges::transform(texts, all.begin(), [](const std::string& text) { return text.c_str(); });
  return all;
}

// Returns what has failed; null if nothing has.
const char* prepare_child(const launch_order& order) {
  // The limit of the stack decides where mappings begin.
  constexpr rlimit stack{8U << 20U, 8U << 20U};
  constexpr rlimit no_core{0, 0};
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != order.parent)
    return "tie a guest to the simulator";
  if (::personality(ADDR_NO_RANDOMIZE) < 0) return "fix the addresses of a guest";
  if (::setrlimit(RLIMIT_STACK, &stack) != 0) return "give a guest a stack of 8 MiB";
  if (::ptrace(PTRACE_TRACEME, 0, 0L, 0L) != 0) return "trace a guest";
  const int program = ::fcntl(order.program, F_DUPFD_CLOEXEC, descriptor_of_pages + 1);
  const int pages = ::fcntl(order.pages, F_DUPFD_CLOEXEC, descriptor_of_pages + 1);
  const bool has_files = ::dup3(program, descriptor_of_program, O_CLOEXEC) >= 0
                         && ::dup2(pages, descriptor_of_pages) >= 0;
  if (!has_files || ::syscall(SYS_close_range, descriptor_of_pages + 1, ~0U, 0) != 0
      || ::syscall(SYS_close_range, 0, descriptor_of_program - 1, 0) != 0)
    return "close the files of a guest";
  const bool is_confined = ::setpgid(0, 0) == 0 && ::setrlimit(RLIMIT_CORE, &no_core) == 0
                           && ::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0
                           && ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0;
  return is_confined ? nullptr : "confine a guest";
}

// A child that shares the memory is not copied, however large the simulator is.
pid_t spawn(launch_order& order) {
  // The child makes only system calls, and its signals are blocked.
  // NOLINTBEGIN(*vfork, *Vfork, bugprone-unsafe-functions)
  const pid_t child = ::vfork();
  if (child != 0) return child;
  order.failed_to = prepare_child(order);
  if (order.failed_to == nullptr) {
    ::syscall(
        SYS_execveat,
        descriptor_of_program,
        "",
        order.arguments.data(),
        order.environment.data(),
        AT_EMPTY_PATH);
  }
  order.error = errno;
  ::_exit(1);
  // NOLINTEND(*vfork, *Vfork, bugprone-unsafe-functions)
}

using filter_steps = std::vector<sock_filter>;

constexpr sock_filter allow{BPF_RET, 0, 0, SECCOMP_RET_ALLOW};
constexpr sock_filter stop{BPF_RET, 0, 0, SECCOMP_RET_TRACE};

sock_filter load_field(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}

// The halves are 0 for the low 32 bits, and 1 for the high ones.
sock_filter load_argument(std::size_t position, std::size_t half = 0) {
  return load_field(offsetof(seccomp_data, args) + 8 * position + 4 * half);
}

sock_filter skip_unless(word value, std::size_t count, std::uint16_t test = BPF_JEQ) {
  return {
      static_cast<std::uint16_t>(BPF_JMP | test),
      0,
      static_cast<std::uint8_t>(count),
      static_cast<std::uint32_t>(value)};
}

filter_steps allow_only(std::size_t argument, std::initializer_list<word> values) {
  filter_steps steps{load_argument(argument)};
  for (const word each : values)
    steps.insert(steps.end(), {skip_unless(each, 1), allow});
  steps.push_back(stop);
  return steps;
}

// Advice that Linux 5.9 lacks fails on each host. The advice that passes is in each build of
// Linux, and has the same effect there.
filter_steps filter_of_madvise() {
  filter_steps steps = allow_only(
      2,
      {MADV_DONTNEED,
       MADV_NORMAL,
       MADV_RANDOM,
       MADV_SEQUENTIAL,
       MADV_REMOVE,
       MADV_DONTFORK,
       MADV_DOFORK,
       MADV_DONTDUMP,
       MADV_DODUMP,
       MADV_WIPEONFORK,
       MADV_KEEPONFORK,
       MADV_COLD,
       MADV_PAGEOUT});
  steps.insert(
      steps.begin() + 1,
      {skip_unless(MADV_PAGEOUT, 1, BPF_JGT), {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | EINVAL}});
  return steps;
}

// Only a small, plain allocation passes, at a place of the kernel's choice.
filter_steps filter_of_mmap() {
  filter_steps steps;
  const auto stop_if = [&steps](sock_filter load, std::uint16_t test, word value) {
    steps.insert(steps.end(), {load, skip_unless(value, 1, test), stop});
  };
  for (const sock_filter& zero : {load_argument(0), load_argument(0, 1), load_argument(1, 1)})
    stop_if(zero, BPF_JGT, 0);
  stop_if(load_argument(1), BPF_JGT, small_mapping_bytes_max);
  stop_if(load_argument(2), BPF_JSET, ~(PROT_READ | PROT_WRITE));
  constexpr word plain = MAP_PRIVATE | MAP_ANONYMOUS;
  const filter_steps flags = allow_only(3, {plain, plain | MAP_NORESERVE});
  steps.insert(steps.end(), flags.begin(), flags.end());
  return steps;
}

filter_steps filter_of_calls() {
  constexpr address after_gate = shared_pages::gate + 2;
  constexpr std::size_t place = offsetof(seccomp_data, instruction_pointer);
  filter_steps all{
      load_field(offsetof(seccomp_data, arch)),
      {BPF_JMP | BPF_JEQ, 1, 0, AUDIT_ARCH_X86_64},
      {BPF_RET, 0, 0, SECCOMP_RET_KILL_PROCESS},
      load_field(place + 4),
      skip_unless(after_gate >> 32, 3),
      load_field(place),
      skip_unless(after_gate, 1),
      allow,
      load_field(offsetof(seccomp_data, nr))};
  // Each part ends with a verdict.
  const auto add = [&all](word number, const filter_steps& part) {
    all.push_back(skip_unless(number, part.size()));
    all.insert(all.end(), part.begin(), part.end());
  };
  add(SYS_mmap, filter_of_mmap());
  add(SYS_madvise, filter_of_madvise());
  add(SYS_arch_prctl, allow_only(0, {ARCH_SET_FS, ARCH_GET_FS, ARCH_SET_GS, ARCH_GET_GS}));
  all.push_back(stop);
  return all;
}

}  // namespace

std::unique_ptr<tracee> tracee::launch(
    int program,
    const std::vector<std::string>& arguments,
    const std::vector<std::string>& environment,
    shared_pages& pages) {
  launch_order order{
      program, pages.descriptor(), ::getpid(), pointers_to(arguments), pointers_to(environment)};
  sigset_t blocked;
  sigset_t before;
  ::sigfillset(&blocked);
  ::sigdelset(&blocked, SIGTRAP);  // it stops the child after `execve`
  ::pthread_sigmask(SIG_SETMASK, &blocked, &before);
  const pid_t id = spawn(order);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (id < 0) give_up("start a process of a guest", "See ulimit -u");
  std::unique_ptr<tracee> made{new tracee{id, pages}};
  if (order.failed_to != nullptr) {
    errno = order.error;
    give_up(
        order.failed_to,
        "Guests need ptrace, seccomp and personality(ADDR_NO_RANDOMIZE), and cannot run under "
        "strace -f. In a "
        "container, use --cap-add SYS_PTRACE --security-opt seccomp=unconfined; "
        "kernel.yama.ptrace_scope must be 0 or 1");
  }
  require(order.error == 0, order.error);
  static_cast<void>(made->wait());
  try {
    made->confine();
  } catch (const call_error& refused) {
    errno = refused.number;
    give_up(
        "confine a guest", "Guests need seccomp filters, and executable mappings of memfd files");
  }
  return made;
}

void tracee::confine() {
  set_options();
  const std::uint64_t blocked = ~(1UL << (SIGPROF - 1));
  if (::ptrace(PTRACE_SETSIGMASK, id_, sizeof blocked, &blocked) != 0
      || ::ptrace(PTRACE_GETREGS, id_, 0L, &registers_) != 0)
    give_up("trace a guest");
  // Until the shared pages are there, the first instructions of the program serve as the gate.
  gate_ = static_cast<address>(registers_.rip);
  const std::string entry = read(gate_, std::ssize(shared_pages::gate_code));
  overwrite_code(gate_, shared_pages::gate_code);
  call(
      SYS_mmap,
      {shared_pages_address,
       shared_pages::size,
       PROT_READ | PROT_WRITE | PROT_EXEC,
       MAP_SHARED | MAP_FIXED_NOREPLACE,
       descriptor_of_pages});
  overwrite_code(std::exchange(gate_, shared_pages::gate), entry);
  start_cpu_timer();
  const std::vector<sock_filter> filter = filter_of_calls();
  const sock_fprog head{
      static_cast<unsigned short>(filter.size()),
      std::bit_cast<sock_filter*>(shared_pages::scratch + word{sizeof(sock_fprog)})};
  std::string both{bytes_of(head)};
  for (const sock_filter& step : filter)
    both += bytes_of(step);
  call(SYS_seccomp, {SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, pages_.put(both)});
}

}  // namespace atomix::guest

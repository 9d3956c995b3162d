// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/tracee.hpp"

#include "sim/guest/tracing/busy_wait.hpp"

#include <absl/strings/str_cat.h>
#include <elf.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <map>
#include <ranges>
#include <utility>

namespace atomix::guest {

namespace {

// The timer only counts. Its signal never reaches the guest, so it changes no run.
constexpr std::chrono::milliseconds cpu_tick{20};
constexpr auto no_call = ~0ULL;

thread_local std::vector<tracee*> all_tracees;
thread_local std::uint64_t last_memory = 0;

template <class Data>
void trace(__ptrace_request request, pid_t id, address at, Data data) {
  if (::ptrace(request, id, at, data) != 0) give_up("trace a guest");
}

void* pointer_to(address at) {
  return std::bit_cast<void*>(at);
}

}  // namespace

tracee::tracee(pid_t id, shared_pages& pages) : id_(id), memory_(++last_memory), pages_(pages) {
  all_tracees.push_back(this);
}

tracee::~tracee() {
  std::erase(all_tracees, this);
  if (id_ == 0) return;
  ::kill(id_, SIGKILL);
  int status = 0;
  while (TEMP_FAILURE_RETRY(::waitpid(id_, &status, __WALL)) == id_ && WIFSTOPPED(status)) {
  }
}

int tracee::wait() {
  int status = 0;
  if (TEMP_FAILURE_RETRY(::waitpid(id_, &status, __WALL)) != id_) give_up("wait for a guest");
  if (WIFSTOPPED(status)) return status;
  id_ = 0;
  throw tracing_error{
      WIFSIGNALED(status) && WTERMSIG(status) == SIGSYS
          ? "a guest has made a 32-bit system call. Only programs for x86-64 are supported"
          : "a guest was killed from outside the simulation. Has the computer run out of memory?"};
}

void tracee::load(const user_regs_struct& all) const {
  trace(PTRACE_SETREGS, id_, 0, &all);
}

void tracee::set_options() const {
  constexpr long options =
      PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEFORK | PTRACE_O_TRACECLONE;
  trace(PTRACE_SETOPTIONS, id_, 0, options);
}

stop_kind tracee::resume(bool passes_call, const spin_limit& limit) {
  if (std::exchange(is_adopted_, false) && std::exchange(passes_call, false)) {
    user_regs_struct& r = registers_;
    const std::array arguments{r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9};
    r.rax = static_cast<unsigned long long>(
        try_call(static_cast<long>(r.orig_rax), std::bit_cast<std::array<word, 6>>(arguments)));
  }
  if (!passes_call) {
    registers_.orig_rax = no_call;
    load(registers_);
  }
  for (unsigned ticks = 0;;) {
    trace(PTRACE_CONT, id_, 0, 0L);
    const int status = wait();
    trace(PTRACE_GETREGS, id_, 0, &registers_);
    if (status >> 16 == PTRACE_EVENT_SECCOMP) return stop_kind::call;
    if (WSTOPSIG(status) == SIGPROF) {
      if (++ticks * cpu_tick > limit.cpu_time) return stop_kind::spinning;
      if (ticks == 1 || !std::has_single_bit(ticks)) continue;
      if (stop_in_busy_wait(*this)) return stop_kind::busy_wait;
      if (ticks > 2 && limit.is_thread_held() && spins_at_lock(*this)) return stop_kind::spinning;
      continue;
    }
    trace(PTRACE_GETSIGINFO, id_, 0, &fault_);
    if (fault_.si_code > 0) return stop_kind::fault;  // the others were sent from outside
  }
}

bool tracee::step() {
  int signal = SIGPROF;
  while (signal == SIGPROF) {
    trace(PTRACE_SINGLESTEP, id_, 0, 0L);
    signal = WSTOPSIG(wait());
  }
  trace(PTRACE_GETREGS, id_, 0, &registers_);
  return signal == SIGTRAP;
}

void tracee::step_from_registers() {
  load(registers_);
  static_cast<void>(step());  // a fault comes again at `resume`
}

word tracee::call(long number, const std::array<word, 6>& arguments) {
  const word result = try_call(number, arguments);
  require(result >= 0, static_cast<int>(-result));
  return result;
}

word tracee::try_call(long number, const std::array<word, 6>& arguments) {
  user_regs_struct set = registers_;
  std::tie(set.rdi, set.rsi, set.rdx, set.r10, set.r8, set.r9) =
      std::tuple_cat(std::bit_cast<std::array<unsigned long long, 6>>(arguments));
  set.rax = static_cast<unsigned long long>(number);
  set.orig_rax = no_call;
  set.rip = static_cast<unsigned long long>(gate_);
  load(set);
  for (int status = 0; status >> 8 != SIGTRAP; status = wait()) {
    if (WSTOPSIG(status) == SIGSEGV)
      throw tracing_error{"a guest has unmapped the pages of the simulator"};
    trace(PTRACE_CONT, id_, 0, 0L);
  }
  trace(PTRACE_GETREGS, id_, 0, &set);
  return static_cast<word>(set.rax);
}

address tracee::map(int descriptor, bool may_write, std::array<word, 6> arguments) {
  const address path = pages_.put(absl::StrCat("/proc/", ::getpid(), "/fd/", descriptor) + '\0');
  const word opened = arguments[4] = call(SYS_open, {path, may_write ? O_RDWR : O_RDONLY});
  try {
    const address mapped = call(SYS_mmap, arguments);
    call(SYS_close, {opened});
    return mapped;
  } catch (const call_error&) {
    call(SYS_close, {opened});
    throw;
  }
}

void tracee::start_cpu_timer() {
  constexpr timeval period{0, std::chrono::microseconds{cpu_tick}.count()};
  call(SYS_setitimer, {ITIMER_PROF, pages_.put(bytes_of(itimerval{period, period}))});
}

std::unique_ptr<tracee> tracee::clone(bool shares_memory) {
  std::unique_ptr<tracee> twin = clone_without_timer(shares_memory);
  twin->start_cpu_timer();
  return twin;
}

std::unique_ptr<tracee> tracee::clone_without_timer(bool shares_memory) {
  word id = 0;
  try {
    id = call(SYS_clone, {CLONE_PARENT | SIGCHLD | (shares_memory ? CLONE_VM : 0)});
  } catch (const call_error& refused) {
    errno = refused.number;
    give_up("start a thread or process of a guest", "See ulimit -u");
  }
  std::unique_ptr<tracee> twin{new tracee{static_cast<pid_t>(id), pages_}};
  static_cast<void>(twin->wait());
  twin->registers_ = registers_;
  if (shares_memory) twin->memory_ = memory_;
  return twin;
}

user_fpregs_struct tracee::vector_registers() const {
  user_fpregs_struct all{};
  trace(PTRACE_GETFPREGS, id_, 0, &all);
  return all;
}

void tracee::set_vector_registers(const user_fpregs_struct& all) const {
  require(::ptrace(PTRACE_SETFPREGS, id_, 0L, &all) == 0, EFAULT);
}

pid_t tracee::id_for_debugger() const {
  load(registers_);
  return id_;
}

std::string tracee::read_some(address from, word size) const {
  std::string bytes(to_size(size), '\0');
  const iovec ours{bytes.data(), bytes.size()};
  const iovec theirs{pointer_to(from), bytes.size()};
  const ssize_t count = ::process_vm_readv(id_, &ours, 1, &theirs, 1, 0);
  if (count < 0 && errno != EFAULT) give_up("read the memory of a guest", "Allow process_vm_readv");
  bytes.resize(to_size(std::max<word>(count, 0)));
  return bytes;
}

std::string tracee::read(address from, word size) const {
  std::string bytes = read_some(from, size);
  require(std::ssize(bytes) == size, EFAULT);
  return bytes;
}

std::string tracee::read_text(address from) const {
  constexpr word longest = 32 * page_bytes;
  std::string text;
  for (word piece = 256; std::ssize(text) < longest; piece = page_bytes) {
    const std::string more = read_some(from + std::ssize(text), piece);
    require(!more.empty(), EFAULT);
    const std::size_t end = more.find('\0');
    text.append(more, 0, end);
    if (end != std::string::npos) return text;
  }
  throw call_error{ENAMETOOLONG};
}

void tracee::write(address to, std::string_view bytes) const {
  if (bytes.empty()) return;
  const iovec ours{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec theirs{pointer_to(to), bytes.size()};
  require(::process_vm_writev(id_, &ours, 1, &theirs, 1, 0) == std::ssize(bytes), EFAULT);
}

void tracee::overwrite_code(address at, std::string_view code) const {
  // A word at the very end of a mapping would reach beyond it.
  const word before = std::max<word>(0, at % page_bytes + word{sizeof(long)} - page_bytes);
  std::string whole = read(at - before, sizeof(long));
  whole.replace(to_size(before), code.size(), code);
  trace(PTRACE_POKETEXT, id_, at - before, plain_from<long>(whole));
}

void tracee::overwrite_region(address at, std::string_view code) const {
  const int memory = ::open(absl::StrCat("/proc/", id_, "/mem").c_str(), O_WRONLY | O_CLOEXEC);
  const bool is_written = ::pwrite(memory, code.data(), code.size(), at) == std::ssize(code);
  const int error = errno;
  ::close(memory);
  errno = error;
  if (!is_written) give_up("set breakpoints in a guest", "Allow writes to /proc/PID/mem");
}

std::vector<std::vector<tracee*>> tracee::all_by_memory() {
  std::map<std::uint64_t, std::vector<tracee*>> groups;
  for (tracee* const each : all_tracees)
    if (each->id_ != 0) groups[each->memory_].push_back(each);
  return groups | std::views::values | std::ranges::to<std::vector>();
}

std::unique_ptr<tracee> tracee::clone_as(const tracee& model, bool shares_memory) {
  std::unique_ptr<tracee> twin = clone_without_timer(shares_memory);
  std::array<char, 16'384> xsave_area{};
  iovec state{xsave_area.data(), xsave_area.size()};
  trace(PTRACE_GETREGSET, model.id_, NT_X86_XSTATE, &state);
  trace(PTRACE_SETREGSET, twin->id_, NT_X86_XSTATE, &state);
  twin->registers_ = model.registers_;
  return twin;
}

pid_t tracee::release() {
  call(SYS_prctl, {PR_SET_PDEATHSIG, SIGKILL});
  // Yama lets a process trace only its descendants. Without Yama this call fails.
  try_call(SYS_prctl, {PR_SET_PTRACER, ::getpid()});
  user_regs_struct asleep = registers_;
  asleep.rax = SYS_pause;
  asleep.orig_rax = no_call;
  asleep.rip = static_cast<unsigned long long>(gate_);
  load(asleep);
  trace(PTRACE_DETACH, id_, 0, 0L);
  return std::exchange(id_, 0);
}

void tracee::adopt(pid_t released) {
  id_ = released;
  is_adopted_ = true;
  trace(PTRACE_ATTACH, id_, 0, 0L);
  static_cast<void>(wait());
  set_options();
  start_cpu_timer();
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/signals.hpp"

#include "sim/guest/kernel/lifecycle.hpp"

#include <absl/strings/str_cat.h>
#include <sys/syscall.h>
#include <sys/ucontext.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

namespace atomix::guest {

namespace {

constexpr signal_set harmless = only(SIGCHLD) | only(SIGURG) | only(SIGWINCH) | only(SIGCONT);
constexpr signal_set stopping = only(SIGSTOP) | only(SIGTSTP) | only(SIGTTIN) | only(SIGTTOU);
constexpr signal_set signs_of_bugs =
    only(SIGSEGV) | only(SIGBUS) | only(SIGILL) | only(SIGFPE) | only(SIGABRT) | only(SIGTRAP);

/// What Linux puts on the stack for a handler.
struct signal_frame {
  address restorer;
  word flags;
  address link;
  signal_stack stack;
  std::array<unsigned long long, NGREG> registers;
  address vector_registers;
  std::array<word, 8> reserved;
  signal_set mask;
  siginfo_t info;
};

// In the order of `mcontext_t`.
auto saved_registers(user_regs_struct& r) {
  return std::array{
      &r.r8,
      &r.r9,
      &r.r10,
      &r.r11,
      &r.r12,
      &r.r13,
      &r.r14,
      &r.r15,
      &r.rdi,
      &r.rsi,
      &r.rbp,
      &r.rbx,
      &r.rdx,
      &r.rax,
      &r.rcx,
      &r.rsp,
      &r.rip,
      &r.eflags};
}

void die_of(thread& victim, int signal) {
  if ((only(signal) & signs_of_bugs) != 0) {
    victim.node.setup.on_crash(
        absl::StrCat("SIG", ::sigabbrev_np(signal), " has ended ", describe_with_stack(victim)));
  }
  end_process(victim.node, *victim.owner, signal);
}

// As on Linux, the first thread gets the signals of its process unless it blocks them.
signal_set taken_by_first_thread(const thread& other) {
  const thread* const first = other.node.thread_with(other.owner->id);
  return first == nullptr || first == &other ? 0 : ~first->mask;
}

void write_frame(thread& taker, const siginfo_t& info, const signal_action& action) {
  constexpr word red_zone = 128;
  user_regs_struct& r = taker.real->registers();
  const signal_stack& other = taker.alternate_stack;
  const auto pointer = static_cast<address>(r.rsp);
  const bool switches =
      (action.flags & SA_ONSTACK) != 0 && other.size != 0 && !other.holds(pointer);
  const address top = switches ? other.begin + other.size : pointer - red_zone;
  const address vectors = (top - word{sizeof(user_fpregs_struct)}) & ~word{63};
  const address place = ((vectors - word{sizeof(signal_frame)}) & ~word{15}) - 8;
  signal_frame frame{
      action.restorer,
      0,
      0,
      other,
      {},
      vectors,
      {},
      taker.mask_after_call.value_or(taker.mask),
      info};
  std::ranges::transform(
      saved_registers(r), frame.registers.begin(), [](const auto* each) { return *each; });
  // Only a write by the guest itself makes its stack grow.
  if (taker.real->read_some(place, 1).empty()) taker.real->call(SYS_time, {place});
  taker.real->put(vectors, taker.real->vector_registers());
  taker.real->put(place, frame);
  constexpr unsigned long long direction_flag = 0x400;
  r.rsp = to_size(place);
  r.rip = to_size(action.handler);
  r.rdi = to_size(info.si_signo);
  r.rsi = r.rsp + offsetof(signal_frame, info);
  r.rdx = r.rsp + offsetof(signal_frame, flags);
  r.rax = 0;
  r.eflags &= ~direction_flag;
}

}  // namespace

siginfo_t signal_from(pid_t sender, int signal, int code) {
  siginfo_t info{};
  info.si_signo = signal;
  info.si_code = code;
  info.si_pid = sender;
  info.si_uid = guest_user;
  return info;
}

bool is_ignored(process& by, int signal) {
  const address handler = by.action(signal).handler;
  return handler == signal_action::ignore
         || (handler == signal_action::by_default && (only(signal) & harmless) != 0);
}

// NOLINTNEXTLINE(misc-no-recursion): it follows the tree of processes
void send_signal(node_state& node, process& target, const siginfo_t& info, thread* to) {
  const int signal = info.si_signo;
  if (target.own.has_ended) return;
  if (signal == SIGKILL) return end_process(node, target, SIGKILL);
  if (signal == SIGCONT) target.own.pending.drop(stopping);
  if (signal == SIGCONT && std::exchange(target.own.is_stopped, false))
    tell_parent(node, target, __W_CONTINUED);
  const thread* const first = to != nullptr ? to : node.thread_with(target.id);
  if (is_ignored(target, signal) && (first == nullptr || (first->mask & only(signal)) == 0)) return;
  (to == nullptr ? target.own.pending : to->pending).add(info);
}

std::optional<siginfo_t> take_signal(thread& taker, signal_set wanted) {
  const std::optional<siginfo_t> own = taker.pending.take(wanted);
  return own ? own : taker.owner->own.pending.take(wanted);
}

std::optional<siginfo_t> take_signal_to_handle(thread& taker) {
  process& owner = *taker.owner;
  while (!taker.has_ended && !owner.own.is_stopped
         && (taker.pending.all() | owner.own.pending.all()) != 0) {
    std::optional<siginfo_t> next = taker.pending.take(~taker.mask);
    if (!next) next = owner.own.pending.take(~taker.mask & ~taken_by_first_thread(taker));
    if (!next) break;
    const int signal = next->si_signo;
    if (is_ignored(owner, signal)) continue;
    if (owner.action(signal).handler != signal_action::by_default) return next;
    owner.own.is_stopped = (only(signal) & stopping) != 0;
    owner.own.is_stopped ? tell_parent(taker.node, owner, W_STOPCODE(signal))
                         : die_of(taker, signal);
  }
  return std::nullopt;
}

void enter_handler(thread& taker, const siginfo_t& info) {
  signal_action& action = taker.owner->action(info.si_signo);
  try {
    write_frame(taker, info, action);
  } catch (const call_error&) {
    return die_of(taker, SIGSEGV);
  }
  taker.mask_after_call.reset();
  taker.mask |=
      (action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : only(info.si_signo))) & blockable;
  if ((action.flags & SA_RESETHAND) != 0) action.handler = signal_action::by_default;
}

void leave_handler(thread& taker) {
  user_regs_struct& r = taker.real->registers();
  try {
    const auto frame = taker.real->get<signal_frame>(static_cast<address>(r.rsp) - 8);
    if (frame.vector_registers != 0)
      taker.real->set_vector_registers(taker.real->get<user_fpregs_struct>(frame.vector_registers));
    for (std::size_t i = 0; auto* const each : saved_registers(r))
      *each = frame.registers.at(i++);
    taker.mask = frame.mask & blockable;
  } catch (const call_error&) {
    die_of(taker, SIGSEGV);
  }
}

void deliver_fault(thread& taker, const siginfo_t& info) {
  const bool has_handler = taker.owner->action(info.si_signo).handler > signal_action::ignore;
  has_handler && (taker.mask & only(info.si_signo)) == 0 ? enter_handler(taker, info)
                                                         : die_of(taker, info.si_signo);
}

}  // namespace atomix::guest

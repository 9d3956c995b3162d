// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/scheduler/end_watch.hpp"

#include "sim/guest/kernel/lifecycle.hpp"

#include <absl/strings/str_cat.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

namespace atomix::guest {

namespace {

bool is_call_of_last_words(const thread& t, word number) {
  constexpr std::array calls{
      SYS_exit_group,
      SYS_tgkill,
      SYS_kill,
      SYS_getpid,
      SYS_gettid,
      SYS_rt_sigprocmask,
      SYS_rt_sigaction,
      SYS_sigaltstack,
      SYS_fstat,
      SYS_newfstatat,
      SYS_ioctl,
      SYS_getrandom,
      SYS_mmap,
      SYS_munmap};
  if (number == SYS_write || number == SYS_writev)
    return t.argument(0) == STDOUT_FILENO || t.argument(0) == STDERR_FILENO;
  return std::ranges::contains(calls, number);
}

}  // namespace

end_watch::end_watch(node_state& node) : node_(node), tell_crash_(node.setup.on_crash) {
  // A handler often prints a report and raises a signal again. The first signal is the crash.
  node.setup.on_crash = [this](const std::string& text) {
    if (node_.serving == nullptr) return tell_crash_(text);
    blame_refused_calls(*node_.serving->owner);
    tell_crash_(caught_crash(*node_.serving->owner).value_or(text));
  };
}

void end_watch::before_call(thread& t, word number) {
  if (const auto found = caught_.find(t.id); found != caught_.end()) {
    const auto pointer = static_cast<address>(t.real->registers().rsp);
    const address frame = found->second.frame;
    const bool has_jumped_out =
        pointer > frame || t.alternate_stack.holds(pointer) != t.alternate_stack.holds(frame);
    if (number == SYS_rt_sigreturn || has_jumped_out) caught_.erase(found);
  }
  for (auto& [name, call] : refused_) {
    if (call.is_last_act && call.thread == t.id)
      call.is_last_act = is_call_of_last_words(t, number);
    if (number == SYS_execve) call.has_ended_process = false;  // a script goes on
  }
  if (number == SYS_socket && (t.argument(0) == AF_INET || t.argument(0) == AF_INET6))
    has_used_network_ = true;
  if (number == SYS_exit_group) before_exit(t, static_cast<int>(t.argument(0) & 0xff));
}

void end_watch::after_call(const thread& t, word result) {
  constexpr word last_error = 4'095;
  if (result >= 0 || result < -last_error || node_.missing_calls == counted_) return;
  for (const auto& [name, count] : node_.missing_calls) {
    if (std::exchange(counted_[name], count) != count)
      refused_[name] = {static_cast<int>(-result), node_.clock.now(), t.id, t.owner->id};
  }
}

void end_watch::after_signal(thread& t, int signal, const user_regs_struct& interrupted) {
  constexpr std::array fatal{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};
  if (t.has_ended || !std::ranges::contains(fatal, signal)) return;
  const auto frame = static_cast<address>(t.real->registers().rsp);
  // A handler that calls `abort` gets a second signal, deeper in the same stack.
  const auto outer = caught_.find(t.id);
  if (outer != caught_.end() && signal == SIGABRT && frame < outer->second.frame) return;
  caught_[t.id] = {signal, interrupted, frame, t.owner->action(signal).restorer};
}

void end_watch::before_exit(thread& t, int code) {
  const process& owner = *t.owner;
  const std::optional<std::string> crash = caught_crash(owner);
  if (crash || code != 0) blame_refused_calls(owner);
  if (crash) return tell_crash_(*crash);
  if (code == 0) return;
  // A stack takes milliseconds, and the commands of a script fail often.
  if (owner.id != owner.command && owner.parent != owner.command) return;
  const moment now = node_.clock.now();
  const bool passes_on =
      exit_ && exit_->parent == owner.id && exit_->code == code && now < exit_->at + second;
  if (!passes_on) exit_ = {code, now, owner.parent, describe_with_stack(t)};
}

void end_watch::blame_refused_calls(const process& failed) {
  for (auto& [name, call] : refused_) {
    call.has_ended_process =
        call.process == failed.id && (call.is_last_act || call.has_ended_process);
    if (!call.has_ended_process) continue;
    call.is_last_act = false;
    call.process = failed.parent;
  }
}

std::optional<std::string> end_watch::caught_crash(const process& of) {
  for (const auto& [id, caught] : caught_) {
    thread* const t = node_.thread_with(id);
    if (t == nullptr || t->owner.get() != &of) continue;
    // After a `siglongjmp` out of the handler, other functions overwrite its frame.
    if (t->real->read_some(caught.frame, sizeof(word)) != bytes_of(caught.return_address)) continue;
    const user_regs_struct present = std::exchange(t->real->registers(), caught.interrupted);
    const std::string stack = describe_with_stack(*t);
    t->real->registers() = present;
    static_cast<void>(t->real->id_for_debugger());  // restores the real registers
    return absl::StrCat("SIG", ::sigabbrev_np(caught.number), " has ended ", stack);
  }
  return std::nullopt;
}

}  // namespace atomix::guest

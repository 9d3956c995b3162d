// SPDX-License-Identifier: Apache-2.0
// The system calls that send, block, handle and await signals.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/signals.hpp"

#include <sys/signalfd.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

namespace {

/// Reads the signals of whoever uses it.
class signal_file final : public open_file {
 public:
  signal_file(node_state& node, int flags)
      : open_file(flags | O_RDWR, "anon_inode:[signalfd]"), node_(node) {}

  void set_mask(signal_set mask) { mask_ = mask; }
  [[nodiscard]] int events() const override { return pending() == 0 ? 0 : POLLIN; }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override {
    return taken_ << 32U ^ pending();
  }
  std::optional<std::string> read(word size) override {
    require(to_size(size) >= sizeof(signalfd_siginfo), EINVAL);
    const std::optional<siginfo_t> info = take_signal(*node_.serving, mask_);
    if (!info) return std::nullopt;
    ++taken_;
    signalfd_siginfo told{};
    told.ssi_signo = static_cast<std::uint32_t>(info->si_signo);
    told.ssi_code = info->si_code;
    told.ssi_pid = static_cast<std::uint32_t>(info->si_pid);
    told.ssi_uid = info->si_uid;
    told.ssi_status = told.ssi_int = info->si_status;
    return std::string{bytes_of(told)};
  }

 private:
  [[nodiscard]] signal_set pending() const {
    return (node_.serving->pending.all() | node_.serving->owner->own.pending.all()) & mask_;
  }

  node_state& node_;
  signal_set mask_ = 0;
  std::uint64_t taken_ = 0;
};

word sys_signalfd4(thread& t, int descriptor, address mask, word /*size*/, int flags) {
  const auto file = descriptor == -1 ? std::make_shared<signal_file>(t.node, flags & O_NONBLOCK)
                                     : std::dynamic_pointer_cast<signal_file>(t.file(descriptor));
  require(file != nullptr, EINVAL);
  file->set_mask(t.real->get<signal_set>(mask) & blockable);
  return descriptor == -1 ? add_descriptor(*t.owner, file, flags) : descriptor;
}

word sys_rt_sigaction(thread& t, int signal, address wanted, address old) {
  require(
      signal > 0 && signal <= last_signal && (wanted == 0 || (only(signal) & blockable) != 0),
      EINVAL);
  signal_action& action = t.owner->action(signal);
  t.real->put(
      old, std::exchange(action, wanted == 0 ? action : t.real->get<signal_action>(wanted)));
  if (wanted == 0 || !is_ignored(*t.owner, signal)) return 0;
  t.owner->own.pending.drop(only(signal));
  t.pending.drop(only(signal));
  return 0;
}

word sys_rt_sigprocmask(thread& t, int how, address wanted, address old) {
  const signal_set before = t.mask;
  if (wanted != 0) {
    require(how == SIG_BLOCK || how == SIG_UNBLOCK || how == SIG_SETMASK, EINVAL);
    const auto given = t.real->get<signal_set>(wanted);
    t.mask = (how == SIG_BLOCK     ? before | given
              : how == SIG_UNBLOCK ? before & ~given
                                   : given)
             & blockable;
  }
  t.real->put(old, before);
  return 0;
}

word sys_sigaltstack(thread& t, address wanted, address old) {
  constexpr word smallest = 2048;
  signal_stack before = t.alternate_stack;
  const bool is_in_use = before.holds(static_cast<address>(t.real->registers().rsp));
  if (wanted != 0) {
    const auto given = t.real->get<signal_stack>(wanted);
    require(!is_in_use, EPERM);
    require(given.flags == SS_DISABLE || given.size >= smallest, ENOMEM);
    t.alternate_stack =
        given.flags == SS_DISABLE ? signal_stack{} : signal_stack{given.begin, 0, 0, given.size};
  }
  if (is_in_use) before.flags = SS_ONSTACK;
  t.real->put(old, before);
  return 0;
}

// Only the processes of this node have ids, so no signal can leave it.
word signal_processes(thread& t, pid_t which, const siginfo_t& info) {
  require(info.si_signo >= 0 && info.si_signo <= last_signal, EINVAL);
  require(which != init_process, EPERM);
  const pid_t group = which == 0 ? t.owner->group : -which;
  bool has_target = false;
  for (const auto& [id, each] : std::map{t.node.processes}) {
    if (which > 0 ? id != which : which == -1 ? each == t.owner : each->group != group) continue;
    has_target = true;
    if (info.si_signo != 0) send_signal(t.node, *each, info);
  }
  return has_target ? 0 : -ESRCH;
}

word sys_tgkill(thread& t, pid_t owner, pid_t id, int signal) {
  thread* const target = t.node.thread_with(id);
  require(signal >= 0 && signal <= last_signal, EINVAL);
  if (target == nullptr || (owner != 0 && target->owner->id != owner)) return -ESRCH;
  if (signal != 0)
    send_signal(t.node, *target->owner, signal_from(t.owner->id, signal, SI_TKILL), target);
  return 0;
}

word sys_rt_sigqueueinfo(thread& t, pid_t which, int signal, address info) {
  auto given = t.real->get<siginfo_t>(info);
  given.si_signo = signal;
  return which > 0 ? signal_processes(t, which, given) : -ESRCH;
}

word sys_rt_sigtimedwait(thread& t, address wanted, address to, address limit) {
  const auto attempt =
      [&t, to, all = t.real->get<signal_set>(wanted) & blockable]() -> std::optional<word> {
    const std::optional<siginfo_t> info = take_signal(t, all);
    if (info) t.real->put(to, *info);
    return info ? std::optional<word>{info->si_signo} : std::nullopt;
  };
  return wait_for(
      t, {.attempt = attempt, .deadline = deadline_after(t, limit), .at_deadline = -EAGAIN});
}

word sys_rt_sigsuspend(thread& t, address mask) {
  mask_during_call(t, mask);
  return wait_for(t, {[] { return std::nullopt; }});
}

word sys_rt_sigpending(thread& t, address to) {
  t.real->put(to, (t.pending.all() | t.owner->own.pending.all()) & t.mask);
  return 0;
}

word sys_rt_sigreturn(thread& t) {
  leave_handler(t);
  return call_does_not_return;
}

}  // namespace

void add_signal_calls(call_table& table) {
  table.add(SYS_rt_sigaction, sys_rt_sigaction);
  table.add(SYS_rt_sigprocmask, sys_rt_sigprocmask);
  table.add(SYS_rt_sigpending, sys_rt_sigpending);
  table.add(SYS_rt_sigreturn, sys_rt_sigreturn);
  table.add(SYS_sigaltstack, sys_sigaltstack);
  table.add(
      SYS_kill, +[](thread& t, pid_t which, int signal) {
        return signal_processes(t, which, signal_from(t.owner->id, signal));
      });
  table.add(SYS_tgkill, sys_tgkill);
  table.add(
      SYS_tkill, +[](thread& t, pid_t id, int signal) { return sys_tgkill(t, 0, id, signal); });
  table.add(SYS_rt_sigqueueinfo, sys_rt_sigqueueinfo);
  table.add(SYS_rt_sigtimedwait, sys_rt_sigtimedwait);
  table.add(SYS_rt_sigsuspend, sys_rt_sigsuspend);
  table.add(SYS_pause, +[](thread& t) { return sys_rt_sigsuspend(t, 0); });
  table.add(SYS_signalfd4, sys_signalfd4);
}

}  // namespace atomix::guest

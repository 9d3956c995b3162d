// SPDX-License-Identifier: Apache-2.0
// The system calls that start and end threads and processes, and wait for them.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/process_file.hpp"
#include "sim/guest/kernel/program_start.hpp"

#include <absl/strings/str_format.h>
#include <sched.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

struct clone_order {
  word flags = 0;
  address stack = 0;
  address id_for_parent = 0;
  address id_for_child = 0;
  address thread_storage = 0;
  address pidfd = 0;
};

word clone_as_ordered(thread& t, const clone_order& order) {
  constexpr word of_threads = CLONE_THREAD | CLONE_SIGHAND | CLONE_FILES | CLONE_FS;
  constexpr word modelled = of_threads | CSIGNAL | CLONE_VM | CLONE_VFORK | CLONE_SYSVSEM
                            | CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID
                            | CLONE_CHILD_CLEARTID | CLONE_DETACHED | CLONE_UNTRACED;
  const auto has = [&order](word flags) {
    return (order.flags & flags) != 0;
  };
  const word allowed = modelled | (has(CLONE_THREAD) ? 0 : CLONE_PIDFD);
  if (has(~allowed) || (has(of_threads) && (order.flags & of_threads) != of_threads))
    refuse_variant(t, absl::StrFormat("clone with flags %#x", order.flags), EINVAL);
  thread& child = clone_thread(t, has(CLONE_THREAD), has(CLONE_VM));
  user_regs_struct& registers = child.real->registers();
  registers.rax = 0;
  if (order.stack != 0) registers.rsp = to_size(order.stack);
  if (has(CLONE_SETTLS)) registers.fs_base = to_size(order.thread_storage);
  if (has(CLONE_PARENT_SETTID)) t.real->put(order.id_for_parent, child.id);
  if (has(CLONE_CHILD_SETTID)) child.real->put(order.id_for_child, child.id);
  if (has(CLONE_CHILD_CLEARTID)) child.id_to_clear = order.id_for_child;
  if (has(CLONE_PIDFD)) {
    t.real->put(
        order.pidfd,
        add_descriptor(*t.owner, std::make_shared<process_file>(child.owner, 0), O_CLOEXEC));
  }
  if (!has(CLONE_VFORK)) return child.id;
  child.owner->own.holds_parent = true;
  t.mask_after_call = std::exchange(t.mask, blockable);
  const auto attempt = [made = child.owner] {
    return made->own.holds_parent ? std::nullopt : std::optional<word>{made->id};
  };
  return wait_for(t, {.attempt = attempt, .awaits = waiting_call::cause::other_thread});
}

word sys_clone3(thread& t, address arguments) {
  const auto [flags, descriptor, for_child, for_parent, signal, stack, stack_size, storage] =
      t.real->get<std::array<word, 8>>(arguments);
  return clone_as_ordered(
      t, {flags, stack + stack_size, for_parent, for_child, storage, descriptor});
}

std::vector<std::string> texts_at(const thread& t, address list) {
  std::vector<std::string> all;
  for (address text = 0; list != 0 && (text = t.real->get<address>(list)) != 0;
       list += word{sizeof text})
    all.push_back(t.real->read_text(text));
  return all;
}

word sys_execve(thread& t, path_argument name, address arguments, address environment) {
  start_program(t, name, texts_at(t, arguments), texts_at(t, environment));
  return call_does_not_return;
}

word sys_execveat(
    thread& t, int directory, path_argument name, address arguments, address environment) {
  if (!name.empty())
    return sys_execve(t, resolve_at(t, directory, name, true), arguments, environment);
  const bool has_name = t.file(directory)->status().links != 0;
  return sys_execve(
      t,
      has_name ? t.file(directory)->path() : "/proc/self/fd/" + std::to_string(directory),
      arguments,
      environment);
}

word sys_exit(thread& t, int code) {
  end_thread(t, W_EXITCODE(code & 0xff, 0));
  return call_does_not_return;
}

word sys_exit_group(thread& t, int code) {
  end_process(t.node, *t.owner, W_EXITCODE(code & 0xff, 0));
  return call_does_not_return;
}

// `which` and `options` are those of `wait4`, with WEXITED. `tell` gets the child and its status.
word wait_for_child(
    thread& t, pid_t which, int options, const std::function<word(pid_t, int)>& tell) {
  const auto attempt =
      [&t, which = which == 0 ? -t.owner->group : which, options, tell]() -> std::optional<word> {
    bool has_child = false;
    for (const auto& [id, child] : t.node.processes) {
      if (child->parent != t.owner->id || (which != -1 && which != id && which != -child->group))
        continue;
      has_child = true;
      const std::optional<int> status = child->own.status;
      if (!status
          || (options
              & (child->own.has_ended  ? WEXITED
                 : WIFSTOPPED(*status) ? WSTOPPED
                                       : WCONTINUED))
                 == 0)
        continue;
      const pid_t found = id;
      const word result = tell(found, *status);
      if ((options & WNOWAIT) == 0)
        child->own.has_ended ? void(t.node.processes.erase(found)) : child->own.status.reset();
      return result;
    }
    if (!has_child) return -ECHILD;
    return (options & WNOHANG) != 0 ? std::optional{tell(0, 0)} : std::nullopt;
  };
  return wait_for(
      t, {.attempt = attempt, .restarts = true, .awaits = waiting_call::cause::other_thread});
}

word sys_wait4(thread& t, pid_t which, address to, int options, address usage) {
  return wait_for_child(t, which, options | WEXITED, [&t, to, usage](pid_t child, int status) {
    if (child != 0) t.real->put(to, status);
    t.real->put(usage, rusage{});
    return child;
  });
}

word sys_waitid(thread& t, int kind, pid_t id, address to, int options) {
  if (kind == P_PIDFD) {
    kind = P_PID;
    id = process_file::id_at(t, id);
  }
  require(kind == P_ALL || kind == P_PID || kind == P_PGID, EINVAL);
  return wait_for_child(
      t,
      kind == P_ALL   ? -1
      : kind == P_PID ? id
                      : -id,
      options,
      [&t, to](pid_t child, int status) {
        t.real->put(to, child == 0 ? siginfo_t{} : child_info(child, status));
        t.real->put(t.argument(4), rusage{});
        return 0;
      });
}

process& process_with(thread& t, pid_t id) {
  require(id == 0 || t.node.processes.contains(id), ESRCH);
  return id == 0 ? *t.owner : *t.node.processes.at(id);
}

word sys_getpgid(thread& t, pid_t id) {
  return id == init_process ? init_process : process_with(t, id).group;
}

word sys_getsid(thread& t, pid_t id) {
  return id == init_process ? init_process : process_with(t, id).session;
}

word sys_setpgid(thread& t, pid_t id, pid_t group) {
  process& target = process_with(t, id);
  require(group >= 0, EINVAL);
  require(&target == t.owner.get() || target.parent == t.owner->id, ESRCH);
  const auto is_in_group = [&](const auto& each) {
    return each.second->group == group && each.second->session == target.session;
  };
  require(
      target.session != target.id
          && (group == 0 || group == target.id
              || std::ranges::any_of(t.node.processes, is_in_group)),
      EPERM);
  target.group = group == 0 ? target.id : group;
  return 0;
}

word sys_setsid(thread& t) {
  require(t.owner->group != t.owner->id, EPERM);
  return t.owner->session = t.owner->group = t.owner->id;
}

}  // namespace

void add_process_calls(call_table& table) {
  table.add(
      SYS_clone, +[](thread& t, word flags, address stack, address for_parent, address for_child) {
        return clone_as_ordered(
            t, {flags, stack, for_parent, for_child, t.argument(4), for_parent});
      });
  table.add(SYS_clone3, sys_clone3);
  table.add(SYS_fork, +[](thread& t) { return clone_as_ordered(t, {}); });
  table.add(SYS_vfork, +[](thread& t) { return clone_as_ordered(t, {CLONE_VM | CLONE_VFORK}); });
  table.add(SYS_execve, sys_execve);
  table.add(SYS_execveat, sys_execveat);
  table.add(SYS_exit, sys_exit);
  table.add(SYS_exit_group, sys_exit_group);
  table.add(SYS_wait4, sys_wait4);
  table.add(SYS_waitid, sys_waitid);
  table.add(SYS_getpid, +[](thread& t) -> word { return t.owner->id; });
  table.add(SYS_gettid, +[](thread& t) -> word { return t.id; });
  table.add(SYS_getppid, +[](thread& t) -> word { return t.owner->parent; });
  table.add(SYS_getpgrp, +[](thread& t) -> word { return t.owner->group; });
  table.add(SYS_getpgid, sys_getpgid);
  table.add(SYS_getsid, sys_getsid);
  table.add(SYS_setpgid, sys_setpgid);
  table.add(SYS_setsid, sys_setsid);
}

}  // namespace atomix::guest

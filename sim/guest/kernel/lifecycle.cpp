// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/lifecycle.hpp"

#include "sim/guest/kernel/futexes.hpp"
#include "sim/guest/kernel/signals.hpp"
#include "sim/guest/tracing/call_stack.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

// The caller may still use the object, but the real process is gone.
void remove_thread(thread& which) {
  release_futexes(which);
  which.has_ended = true;
  which.real.reset();
  std::erase_if(which.node.threads, [&which](const auto& each) { return each.get() == &which; });
}

void give_children_away(node_state& node, const process& parent) {
  for (const auto& [id, child] : std::map{node.processes}) {
    if (child->parent != parent.id) continue;
    child->parent = init_process;
    if (child->own.has_ended) node.processes.erase(id);
    if (const int signal = child->own.signal_at_parents_end)
      send_signal(node, *child, signal_from(parent.id, signal));
  }
}

}  // namespace

int add_descriptor(process& to, std::shared_ptr<open_file> file, int flags, int first) {
  const int number = to.files.lowest_free(first);
  require(to_size(number) < to.limits[RLIMIT_NOFILE].rlim_cur, EMFILE);
  to.files.put(number, {std::move(file), (flags & O_CLOEXEC) != 0});
  return number;
}

void close_descriptor(node_state& node, process& of, int descriptor) {
  const std::shared_ptr<open_file> file = of.files.take(descriptor);
  for (lock_table* const each : {&node.locks, &node.setup.shared->locks()})
    each->on_close(*file, of.id, node.setup.network->host());
}

thread& clone_thread(thread& parent, bool is_in_same_process, bool shares_memory) {
  constexpr std::size_t threads_max = 1'000;
  node_state& node = parent.node;
  require(node.threads.size() < threads_max, EAGAIN);
  auto child = std::make_shared<thread>(
      thread{node, parent.owner, ++node.last_id, parent.real->clone(shares_memory), parent.name});
  child->mask = parent.mask;
  if (!is_in_same_process) {
    child->alternate_stack = parent.alternate_stack;
    child->owner = node.processes[child->id] = std::make_shared<process>(*parent.owner);
    process& copy = *child->owner;
    copy.parent = std::exchange(copy.id, child->id);
    copy.own = {};
    copy.own.started_at = node.clock.now();
    if (!shares_memory) {
      copy.memory = std::make_shared<address_space>(*copy.memory);
      copy.memory->aio_contexts.clear();
    }
  }
  return *node.threads.emplace_back(std::move(child));
}

void end_thread(thread& which, int status) {
  if (std::ranges::count(which.node.threads, which.owner, &thread::owner) > 1)
    return remove_thread(which);
  end_process(which.node, *which.owner, status);
}

void end_threads(node_state& node, const process& of, const thread* survivor) {
  for (const std::shared_ptr<thread>& each : std::vector{node.threads})
    if (each->owner.get() == &of && each.get() != survivor) remove_thread(*each);
}

void end_process(node_state& node, process& which, int status) {
  const std::shared_ptr<process> alive = node.processes.at(which.id);
  end_threads(node, which, nullptr);
  while (!which.files.all().empty())
    close_descriptor(node, which, which.files.all().begin()->first);
  which.memory.reset();
  which.own = {};
  which.own.has_ended = true;
  if (which.id == which.command) node.status_of_commands[which.id] = status;
  if (WIFEXITED(status) && node.setup.on_exit) node.setup.on_exit(WEXITSTATUS(status));
  give_children_away(node, which);
  tell_parent(node, which, status);
}

siginfo_t child_info(pid_t child, int status) {
  siginfo_t info = signal_from(child, SIGCHLD);
  std::tie(info.si_code, info.si_status) =
      WIFEXITED(status)      ? std::pair{CLD_EXITED, WEXITSTATUS(status)}
      : WIFCONTINUED(status) ? std::pair{CLD_CONTINUED, SIGCONT}
      : WIFSTOPPED(status)   ? std::pair{CLD_STOPPED, WSTOPSIG(status)}
                             : std::pair{CLD_KILLED, WTERMSIG(status)};
  return info;
}

void tell_parent(node_state& node, process& child, int status) {
  const pid_t id = child.id;
  child.own.status = status;
  const bool has_ended = child.own.has_ended;
  const auto found = node.processes.find(child.parent);
  const std::shared_ptr<process> parent = found == node.processes.end() ? nullptr : found->second;
  const signal_action wish =
      parent == nullptr ? signal_action{signal_action::ignore} : parent->action(SIGCHLD);
  if (wish.handler != signal_action::ignore && (has_ended || (wish.flags & SA_NOCLDSTOP) == 0))
    send_signal(node, *parent, child_info(child.id, status));
  if (has_ended && (wish.handler == signal_action::ignore || (wish.flags & SA_NOCLDWAIT) != 0))
    node.processes.erase(id);
}

std::string describe_with_stack(const thread& which) {
  const process& owner = *which.owner;
  const std::string own =
      which.id == owner.id ? ""
                           : absl::StrCat("thread ", which.id, " (", visible(which.name), ") of ");
  return absl::StrCat(
      own,
      "process ",
      owner.id,
      " (",
      visible(which.node.host->real_path_of(owner.program)),
      ")",
      call_stack_of(*which.real));
}

}  // namespace atomix::guest

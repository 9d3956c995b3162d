// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/scheduler/kernel.hpp"

#include "sim/guest/files/pipe.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/program_start.hpp"
#include "sim/guest/kernel/signals.hpp"
#include "sim/guest/tracing/call_stack.hpp"
#include "sim/guest/tracing/core_file.hpp"
#include "sim/world/record/escape.hpp"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <functional>
#include <span>

namespace atomix::guest {

kernel::kernel(kernel_setup setup) : node_(std::move(setup)) {
  node_.redirected_errors = output_for(output::redirected_errors, "");
  const pipe_ends input = make_pipe(0, ++node_.last_number);
  if (node_.setup.has_input) to_input_ = input.writer;
  main_command_ = start(
      node_.setup.command,
      {to_input_ != nullptr ? input.reader : node_.tree.open("/dev/null", O_RDONLY, 0),
       output_,
       errors_});
}

kernel::~kernel() {
  node_.setup.shared->locks().on_end_of(node_.setup.network->host());
  use_shared_volumes();  // mapped files are written back when they are closed
}

void kernel::use_shared_volumes() const {
  for (shared_disk* const each : node_.shared_volumes)
    each->use_by(node_.setup.user_of_shared, node_.clock.time_of_day());
}

pid_t kernel::start_beside(const std::string& command, const std::shared_ptr<line_output>& output) {
  return start(command, {node_.tree.open("/dev/null", O_RDONLY, 0), output, output});
}

pid_t kernel::start(
    const std::string& command, const std::array<std::shared_ptr<open_file>, 3>& streams) {
  use_shared_volumes();
  const pid_t id = ++node_.last_id;
  const auto first = node_.processes[id] =
      std::make_shared<process>(process{id, init_process, id, init_process});
  first->command = id;
  first->who = node_.setup.user;
  first->own.started_at = node_.setup.monotonic();
  first->directory = node_.tree.hold_directory(node_.setup.working_directory);
  first->limits.fill({RLIM_INFINITY, RLIM_INFINITY});
  const rlim_t open_files = node_.setup.open_files;
  first->limits[RLIMIT_NOFILE] = {open_files, std::max<rlim_t>(open_files, 65'536)};
  first->limits[RLIMIT_STACK].rlim_cur = 8U << 20U;
  for (const std::shared_ptr<open_file>& each : streams)
    add_descriptor(*first, each, 0);
  thread& shell = *node_.threads.emplace_back(std::make_shared<thread>(thread{node_, first, id}));
  try {
    start_command(shell, command);
  } catch (const call_error& refused) {
    errno = refused.number;
    if (node_.setup.view.root.empty()) give_up("start /bin/sh");
    const std::string program = node_.setup.has_shell ? "/bin/sh" : command;
    static_cast<void>(streams.back()->write(
        absl::StrCat("cannot start ", program, ": ", std::strerror(errno), "\n")));
    node_.threads.pop_back();
    node_.processes.erase(id);
    node_.status_of_commands[id] = W_EXITCODE(refused.number == ENOENT ? 127 : 126, 0);
  }
  return id;
}

std::optional<int> kernel::status_of(pid_t command) const {
  const auto found = node_.status_of_commands.find(command);
  return found == node_.status_of_commands.end() ? std::nullopt : std::optional{found->second};
}

bool kernel::is_main_command_alive() const {
  if (node_.setup.is_container) return !status_of(main_command_);
  return std::ranges::any_of(node_.threads, [this](const std::shared_ptr<thread>& each) {
    return each->owner->command == main_command_;
  });
}

void kernel::kill(pid_t command) {
  for (const auto& [id, each] : std::map{node_.processes})
    if (each->command == command) send_signal(node_, *each, signal_from(init_process, SIGKILL));
}

std::shared_ptr<line_output> kernel::output_for(output stream, const char* path) {
  return std::make_shared<line_output>(path, std::bind_front(node_.setup.on_line, stream));
}

void kernel::pass_input() {
  if (input_.empty()) return;
  const bool has_reader = (to_input_->events() & POLLERR) == 0;
  input_.erase(0, has_reader ? to_size(to_input_->write(input_).value_or(0)) : input_.size());
}

moment kernel::run() {
  constexpr int steps_max = 100;
  constexpr moment longest_turn = 50 * microsecond;  // of file calls that block the whole node
  const moment began = node_.setup.monotonic();
  bool is_busy = true;
  for (int steps = 0;
       is_busy && steps < steps_max && node_.setup.monotonic() - began < longest_turn;
       ++steps) {
    pass_input();
    if (has_crashed_ && !node_.shared_volumes.empty()) break;
    use_shared_volumes();
    is_busy = scheduler_.step();
  }
  node_.serving = nullptr;
  if (node_.places != nullptr) node_.places->on_edges(node_.pages.take_new_edges());
  if (!node_.threads.empty() && !is_main_command_alive()) {
    signal_all(SIGKILL);
    is_busy = true;
  }
  for (sim::disk* const each : {node_.setup.scratch.get(), &node_.tmpfs})
    each->complete_syncs();
  if (node_.threads.empty()) {
    output_->finish_line();
    errors_->finish_line();
  }
  return is_busy ? node_.clock.now() : scheduler_.next_deadline();
}

void kernel::signal_all(int signal) {
  for (const auto& [id, each] : std::map{node_.processes})
    send_signal(node_, *each, signal_from(init_process, signal));
}

void kernel::ask_to_stop(int signal) {
  if (!node_.setup.is_container) return signal_all(signal);
  if (is_main_command_alive())
    send_signal(node_, *node_.processes.at(main_command_), signal_from(init_process, signal));
}

bool kernel::is_deadlocked() const {
  const auto waits_for_other = [](const std::shared_ptr<thread>& each) {
    return each->waiting && each->waiting->awaits == waiting_call::cause::other_thread;
  };
  return !node_.threads.empty() && scheduler_.next_deadline() == never
         && std::ranges::all_of(node_.threads, waits_for_other);
}

std::string kernel::stacks() const {
  constexpr std::size_t shown_max = 12;
  std::string text;
  for (const std::shared_ptr<thread>& each :
       std::span{node_.threads}.first(std::min(shown_max, node_.threads.size())))
    absl::StrAppend(&text, "\n    ", innermost_frames(describe_with_stack(*each)));
  if (node_.threads.size() > shown_max)
    absl::StrAppend(&text, "\n    and ", node_.threads.size() - shown_max, " more threads");
  return text;
}

std::string kernel::stack_of_running_thread() const {
  const thread* const running = node_.serving;
  return running == nullptr || running->has_ended ? "" : describe_with_stack(*running);
}

std::vector<std::string> kernel::write_cores(const std::string& prefix) const {
  std::map<pid_t, std::vector<core_thread>> all;
  for (const std::shared_ptr<thread>& each : node_.threads)
    all[each->owner->id].push_back({each->id, each->real.get()});
  const std::string& root = node_.setup.view.root;
  const std::string gdb =
      root.empty() ? "gdb " : "gdb -iex " + sim::shell_word("set sysroot " + root) + " ";
  std::vector<std::string> commands;
  for (const auto& [id, threads] : all) {
    const std::string path = absl::StrCat(prefix, "-", id, ".core");
    const process& owner = *node_.processes.at(id);
    write_core_file(path, threads, owner.memory->place_of_program);
    const std::string program = node_.host->real_path_of(owner.program);
    commands.push_back(absl::StrCat(gdb, sim::shell_word(program), " ", sim::shell_word(path)));
  }
  return commands;
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file One life of a node that runs guests: from the start of its command until a crash, or until
/// its last process ends. The destructor kills all processes.
///
/// It knows nothing of runs. Its user gives it time, and takes its output.
#pragma once

#include "sim/guest/kernel/mounts.hpp"
#include "sim/guest/scheduler/scheduler.hpp"
#include "sim/guest/tracing/own_processor.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// The functions that run guests throw `tracing_error` and `spinning_guest`.
class kernel {
 public:
  /// Starts the command, which first runs in `run`.
  explicit kernel(kernel_setup setup);
  kernel(const kernel&) = delete;
  kernel& operator=(const kernel&) = delete;
  ~kernel();

  /// Runs guests for a short virtual time. Returns the moment at which it has more to do.
  [[nodiscard]] moment run();
  /// The node's clock. It is ahead of the setup's while the last calls still take their time.
  [[nodiscard]] moment now() const { return node_.clock.now(); }
  /// Returns the status of the command, as `wait` gives it, once all processes have ended.
  [[nodiscard]] std::optional<int> status() const {
    return node_.threads.empty() ? status_of(main_command_) : std::nullopt;
  }
  /// Starts a further command, with an empty input, and returns the id of its first process. It is
  /// killed when the last process of the setup's command has ended.
  [[nodiscard]] pid_t start_beside(
      const std::string& command, const std::shared_ptr<line_output>& output);
  /// Returns the status of that first process, once it has ended.
  [[nodiscard]] std::optional<int> status_of(pid_t command) const;
  /// Whether a process of the setup's command is alive.
  [[nodiscard]] bool is_main_command_alive() const;
  void kill(pid_t command);
  /// Requires: the setup has `has_input`.
  void send_input(std::string_view bytes) { input_ += bytes; }
  void signal_all(int signal);
  /// Signals all processes, or only the first one of a container.
  void ask_to_stop(int signal);
  /// From now on `places` hears what the threads reach, and may hold them. It may be null.
  void follow(sim::node_places* places) { node_.places = places; }
  /// Puts what guests have written into mapped files into the disk's cache. The present system call
  /// is the last one that changes a shared volume.
  void on_crash() {
    node_.data->save_dirty_pages();
    has_crashed_ = true;
  }

  /// Whether each thread waits for another one, without a time limit.
  [[nodiscard]] bool is_deadlocked() const;
  [[nodiscard]] bool has_disk_failed() const { return node_.data->has_failed(); }
  /// The last path that a guest could not change, because it is read-only; empty if there is none.
  [[nodiscard]] const std::string& refused_change() const { return node_.tree.refused_change(); }
  [[nodiscard]] pid_t last_id() const { return node_.last_id; }
  /// The innermost functions of the first threads.
  [[nodiscard]] std::string stacks() const;
  /// For a callback of the setup: the whole stack of the thread that has caused it, if there is
  /// one.
  [[nodiscard]] std::string stack_of_running_thread() const;
  /// For a callback of the setup: the thread that has caused it; null if there is none.
  [[nodiscard]] const thread* running_thread() const { return node_.serving; }
  [[nodiscard]] pid_t main_command() const { return main_command_; }
  [[nodiscard]] const end_watch& ends() const { return scheduler_.ends(); }
  /// See `scheduler::take_delay`.
  [[nodiscard]] moment take_delay() { return scheduler_.take_delay(); }
  /// Returns what the guests have printed after their last line breaks.
  [[nodiscard]] std::string unfinished_output() const {
    return output_->unfinished_line() + errors_->unfinished_line();
  }
  /// Returns a message for an SDK's file that has begun and not ended; empty if there is none.
  [[nodiscard]] std::string unfinished_assertion() const { return assertions_->unfinished(); }
  /// Writes "PREFIX-ID.core" for each process. Returns the commands that open them in gdb.
  [[nodiscard]] std::vector<std::string> write_cores(const std::string& prefix) const;

  /// A hash of all calls, their results, and all that was written.
  [[nodiscard]] std::uint64_t fingerprint() const { return node_.fingerprint; }
  [[nodiscard]] const stop_counts& counts() const { return scheduler_.counts(); }
  [[nodiscard]] const std::map<std::string, std::uint64_t>& missing_calls() const {
    return node_.missing_calls;
  }
  [[nodiscard]] const std::set<std::string>& host_files() const { return node_.host->opened(); }

 private:
  /// `streams` become the descriptors 0, 1 and 2.
  pid_t start(const std::string& command, const std::array<std::shared_ptr<open_file>, 3>& streams);
  [[nodiscard]] std::shared_ptr<line_output> output_for(output stream, const char* path);
  void pass_input();
  void use_shared_volumes() const;

  std::shared_ptr<own_processor> processor_ = own_processor::of_this_thread();
  node_state node_;
  scheduler scheduler_{node_};
  std::shared_ptr<assertion_files> assertions_ = mount_volumes(node_);
  std::shared_ptr<line_output> output_ = output_for(output::standard, "/dev/pts/0");
  std::shared_ptr<line_output> errors_ = output_for(output::errors, "/dev/pts/1");
  std::shared_ptr<open_file> to_input_;
  pid_t main_command_ = 0;
  bool has_crashed_ = false;
  std::string input_;  // not yet in the pipe
};

}  // namespace atomix::guest

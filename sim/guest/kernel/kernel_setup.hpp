// SPDX-License-Identifier: Apache-2.0
/// \file What the kernel of one life of a node gets from outside.
#pragma once

#include "sim/guest/base/kernel_rules.hpp"
#include "sim/guest/files/host_volume.hpp"
#include "sim/guest/files/shared_disk.hpp"
#include "sim/guest/ip/ip_stack.hpp"
#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"

#include <sys/resource.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::guest {

enum class output : std::uint8_t {
  standard,
  errors,
  assertions,
  redirected_errors,  ///< a copy of what goes through descriptor 2 to a file, a pipe or a socket
};

/// Where the SDKs of Antithesis write their assertions.
inline constexpr const char* path_of_assertions = "/dev/assertions";
inline constexpr const char* data_directory = "/data";

/// The files of the host at that path are those of `host_view::binds`.
struct mount_setup {
  bool is_bound = false;
  std::string shared = {};  ///< the name of a shared volume
  bool is_tmpfs = false;
  bool is_writable = true;
};

struct kernel_setup {
  kernel_rules rules;
  pid_t last_id = 1;  ///< that a process has had before this life
  std::string host_name;
  std::string command;  ///< for `sh`
  std::vector<std::string> environment;
  bool has_shell = true;  ///< otherwise commands are only split into words
  host_view view;
  std::string working_directory;
  std::vector<std::string> volumes{data_directory};  ///< the directories on `disk`
  bool has_input = false;                            ///< otherwise the standard input is empty
  std::chrono::milliseconds cpu_limit{10'000};       ///< from one system call to the next
  std::map<std::string, mount_setup> mounts;         ///< by their paths
  bool is_root_writable = false;                     ///< its changes go to `disk`
  credentials user;                                  ///< of each command
  bool has_users_of_root = false;                    ///< otherwise /etc/passwd is made up
  bool is_container = false;                         ///< the command ends with its first process
  rlim_t open_files = 1'024;

  sim::disk* disk = nullptr;
  raft::file_system* disk_calls = nullptr;  ///< see `disk_access`
  std::shared_ptr<sim::disk> scratch;       ///< for /tmp and /dev/shm
  shared_disks* shared = nullptr;
  disk_user user_of_shared;
  ip_stack* network = nullptr;
  prng rng{0};
  std::function<moment()> monotonic;
  std::function<moment()> day_ahead;  ///< the time of day minus `monotonic`
  /// Draws how long a thread waits for a sync. If it is empty, `disk_calls` lets the time pass.
  std::function<moment()> draw_sync_time;
  std::function<void(moment waited)> before_sync;  ///< after that wait
  std::function<bool()> has_faults;                ///< whether any may come now; may be empty

  std::function<void(output, const std::string& line)> on_line;
  std::function<void(const std::string& call)> show_call;  ///< may be empty
  /// A process has died of a signal that means a bug. The text has its stack.
  std::function<void(const std::string& text)> on_crash;
  std::function<void(int code)> on_exit;  ///< of any process; may be empty
};

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file All that the kernel of a node knows.
#pragma once

#include "sim/guest/files/devices.hpp"
#include "sim/guest/files/file_tree.hpp"
#include "sim/guest/files/lock_table.hpp"
#include "sim/guest/files/pipe.hpp"
#include "sim/guest/files/stored_volume.hpp"
#include "sim/guest/files/terminal.hpp"
#include "sim/guest/kernel/kernel_setup.hpp"
#include "sim/guest/kernel/process.hpp"
#include "sim/guest/sockets/unix_socket.hpp"
#include "sim/world/nodes/node_places.hpp"

#include <sys/shm.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

struct shared_segment {
  shmid_ds facts{};
  std::shared_ptr<memory_object> memory;
};

struct node_state {
  explicit node_state(kernel_setup given) : setup(std::move(given)) {}

  /// Adds to the trace hash what a guest has produced.
  void mix(std::uint64_t more) { fingerprint = prng{fingerprint ^ more}.next(); }
  [[nodiscard]] std::string random_bytes(word count) {
    std::string bytes;
    while (std::ssize(bytes) < count)
      bytes += bytes_of(setup.rng.next());
    return bytes.substr(0, to_size(count));
  }
  /// Returns null if there is none, or it has ended.
  [[nodiscard]] thread* thread_with(pid_t id) const {
    const auto found = std::ranges::find(threads, id, &thread::id);
    return found == threads.end() ? nullptr : found->get();
  }

  [[nodiscard]] const credentials& caller() const {
    return serving == nullptr ? setup.user : serving->owner->who;
  }
  [[nodiscard]] lock_table& locks_of(const open_file& file) {
    return file.status().device >= first_shared_device ? setup.shared->locks() : locks;
  }

  kernel_setup setup;
  guest_clock clock;
  shared_pages pages;
  std::vector<shared_disk*> shared_volumes;
  sim::disk tmpfs{prng{0}};
  file_tree tree{std::bind_front(&node_state::caller, this)};
  std::shared_ptr<stored_volume> data;  ///< all of the node's disk
  std::shared_ptr<host_volume> host;
  begun_syncs syncs_of_call;  ///< those that the present call has begun
  std::shared_ptr<line_output> redirected_errors;
  lock_table locks;
  unix_names socket_names;
  named_pipes pipes;
  terminal_table terminals;
  std::map<int, shared_segment> segments;               ///< of System V
  std::map<pid_t, std::shared_ptr<process>> processes;  ///< also those that nobody has waited for
  std::vector<std::shared_ptr<thread>> threads;
  thread* serving = nullptr;           ///< the thread whose call is being tried
  sim::node_places* places = nullptr;  ///< null unless the run follows them
  pid_t last_id = setup.last_id;
  std::uint64_t last_number = 0;            ///< of pipes, sockets, segments and tickets of futexes
  std::map<pid_t, int> status_of_commands;  ///< by their first processes, once those have ended
  std::uint64_t fingerprint = 0;
  std::map<std::string, std::uint64_t> missing_calls;
};

}  // namespace atomix::guest

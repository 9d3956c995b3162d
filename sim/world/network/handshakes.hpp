// SPDX-License-Identifier: Apache-2.0
/// \file What a new connection costs the host that accepts it, as TLS does. Clients are served one
/// after the other; members do not wait for them.
#pragma once

#include "sim/world/engine/violations.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/network/links.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>

namespace atomix::sim {

/// Also checks that many clients at once can connect: a process that keeps giving up its position
/// in a queue, and dials again, is a finding.
class handshakes {
 public:
  struct waiter {
    std::function<bool()> is_waiting;
    std::function<void()> finish;
  };

  handshakes(world& w, findings& f) : world_(w), findings_(f) {}

  /// Sets the time of a handshake at `host`. With 0, all waiting callers get in at once.
  void set_cost(host_id host, sim_duration each);
  [[nodiscard]] sim_duration cost_at(host_id host) const;
  /// Calls `finish` after the handshake, if the process still waits. Requires: there is a cost.
  void add(host_id host, waiter next);
  /// Records that `process` has closed a connection that was waiting at `host`.
  void note_given_up(host_id host, process_id process, sim_duration after);
  void note_opened(process_id process);
  /// The number of handshakes that have waited so far.
  [[nodiscard]] const std::uint64_t& count() const { return count_; }

 private:
  struct queue {
    sim_duration cost = 0;
    std::deque<waiter> waiting;
    bool is_busy = false;
  };
  void serve_next(host_id host);

  world& world_;
  findings& findings_;
  std::map<host_id, queue> queues_;
  std::map<process_id, std::map<host_id, unsigned>> given_up_;  // since a connection last opened
  std::uint64_t count_ = 0;
};

}  // namespace atomix::sim

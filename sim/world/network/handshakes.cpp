// SPDX-License-Identifier: Apache-2.0
#include "sim/world/network/handshakes.hpp"

#include "raft/base/check.hpp"

namespace atomix::sim {

void handshakes::set_cost(host_id host, sim_duration each) {
  queue& at = queues_[host];
  at.cost = each;
  if (each != 0) return;
  for (const waiter& one : std::exchange(at.waiting, {}))
    one.finish();
}

sim_duration handshakes::cost_at(host_id host) const {
  const auto found = queues_.find(host);
  return found == queues_.end() ? 0 : found->second.cost;
}

void handshakes::add(host_id host, waiter next) {
  ATOMIX_CHECK(cost_at(host) != 0, "only a handshake that costs time waits");
  ++count_;
  queue& at = queues_[host];
  at.waiting.push_back(std::move(next));
  if (!at.is_busy) serve_next(host);
}

// A client that has left before its turn costs no time.
void handshakes::serve_next(host_id host) {
  queue& at = queues_[host];
  while (!at.waiting.empty() && !at.waiting.front().is_waiting())
    at.waiting.pop_front();
  at.is_busy = !at.waiting.empty();
  if (!at.is_busy) return;
  world_.after(at.cost, process_id{}, [this, host] {
    std::deque<waiter>& waiting = queues_[host].waiting;
    if (!waiting.empty()) {
      const waiter served = std::move(waiting.front());
      waiting.pop_front();
      served.finish();
    }
    serve_next(host);
  });
}

void handshakes::note_given_up(host_id host, process_id process, sim_duration after) {
  constexpr unsigned times_max = 3;
  if (after > 2 * second || ++given_up_[process][host] != times_max) return;
  findings_.add(
      "a crowd gets in",
      "gives up its place in the queue of a busy server again and again, and gets in nowhere",
      world_.name_of(process));
}

void handshakes::note_opened(process_id process) {
  given_up_.erase(process);
}

}  // namespace atomix::sim

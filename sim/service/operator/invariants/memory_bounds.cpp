// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/invariants/memory_bounds.hpp"

#include "raft/core/log_view.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <variant>

namespace atomix::sim {
namespace {

constexpr sim_duration queue_check_interval = 2 * second;

/// Describes a queue that exceeds its limit; empty if there is none. Events may exceed their limits
/// until the leader has ended their session.
std::string overfull_queue(const member_status& status, bool with_events) {
  for (const queue_level& queue : status.local.queues) {
    if (queue.used <= queue.limit || queue.name == "follower_inflight_bytes") continue;
    if (!with_events && queue.name.starts_with("session_event")) continue;
    return absl::StrCat("has ", queue.used, " in ", queue.name, "; the limit is ", queue.limit);
  }
  return {};
}

}  // namespace

void memory_bounds::report(node_id node, const std::string& sentence) const {
  cluster& c = context_.cluster;
  context_.report("memory is bounded", sentence, c.host_of(c.replica_of(node)).name());
}

void memory_bounds::stepped(const core_step& step) {
  if (const auto* applied = std::get_if<raft::applied>(&step.in)) check_cache(step, applied->index);
  // No run reaches the default limit.
  const bool is_low =
      context_.cluster.options().timing.inflight_bytes_max < raft::options{}.inflight_bytes_max;
  if (is_low && step.now.role == raft::role_name::leader) check_inflight(step);
}

/// Entries may leave memory once they are applied and durable; the last of those stays.
void memory_bounds::check_cache(const core_step& step, index_t applied) {
  const index_t first = step.after.first_cached();
  const index_t last = std::min(applied, step.after.durable());
  if (first >= last) return;
  const std::uint64_t bytes = context_.log_bytes(first.previous(), last);
  const std::uint64_t limit = context_.cluster.options().timing.cache_bytes_max;
  if (bytes <= limit) return;
  report(
      step.now.self,
      absl::StrCat("caches ", bytes, " bytes of applied entries; the limit is ", limit));
}

/// Only the last append to a follower may exceed the limit.
void memory_bounds::check_inflight(const core_step& step) {
  std::map<node_id, std::size_t> last_append;
  for (const raft::outbound& m : step.out.urgent) {
    const auto* append = std::get_if<raft::append_request>(&m.body);
    if (append == nullptr) continue;
    std::size_t& bytes = last_append[m.to] = 0;
    for (const raft::entry& e : append->entries)
      bytes += raft::log_view::cost(e);
  }
  if (last_append.empty()) return;
  const std::size_t limit = context_.cluster.options().timing.inflight_bytes_max;
  for (const auto& [id, peer] : step.after.peers()) {
    const auto sent = last_append.find(id);
    if (sent == last_append.end() || peer.inflight_bytes <= limit + sent->second) continue;
    report(
        step.now.self,
        absl::Substitute(
            "has $0 bytes on their way to a follower; the limit is $1",
            peer.inflight_bytes,
            limit));
  }
}

void memory_bounds::watch_queues() {
  context_.faults.schedule(queue_check_interval, [this] { watch_queues(); });
  cluster& c = context_.cluster;
  const auto leader = c.leader();
  if (!leader) return;
  c.actors_of(*leader)->report(
      {}, [this, node = c.number_of(*leader)](const member_status& status) {
        if (const std::string full = overfull_queue(status, false); !full.empty())
          report(node, full);
      });
}

void memory_bounds::check_at_rest() {
  cluster& c = context_.cluster;
  constexpr int tries_max = 10;
  for (int tries = 1; tries <= tries_max; ++tries) {
    const auto leader = c.leader();
    if (!leader) return;
    const std::optional<member_status> status = context_.status_of(*leader);
    const std::string full = status ? overfull_queue(*status, true) : "";
    if (full.empty()) return;
    if (tries == tries_max) return report(c.number_of(*leader), full);
    context_.wait(1 * second);
  }
}

}  // namespace atomix::sim

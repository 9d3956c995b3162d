// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/final_failures.hpp"

#include "sim/world/plans/fault_details.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <vector>

namespace atomix::sim {
namespace {

/// Waits until a new entry is committed. Also returns true if a leader has nothing left to commit.
bool writes_go_on(operator_context& context, sim_duration limit) {
  cluster& c = context.cluster;
  index_t known = c.properties().committed();
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (const auto* running = c.actors_of(i))
      known = std::max(known, running->view().raft.last.index);
  }
  if (context.wait_until([&] { return c.properties().committed() > known; }, limit)) return true;
  const auto leader = c.leader();
  return leader && c.actors_of(*leader)->view().raft.last.index <= c.properties().committed();
}

/// Whether no member is about to stop because of an earlier fault.
bool is_steady(const cluster& c) {
  for (std::size_t i = 0; i < c.replicas(); ++i)
    if (c.is_leaving(i) || (c.is_doomed(i) && c.is_running(i))) return false;
  return true;
}

std::vector<std::size_t> victims_of(const cluster& c, const fault& f, std::size_t count) {
  const std::size_t first = is_first_variant(f) ? c.leader().value_or(f.target) : f.target;
  std::vector<std::size_t> victims;
  for (std::size_t i = 0; i < c.replicas() && victims.size() < count; ++i)
    if (c.is_running((first + i) % c.replicas())) victims.push_back((first + i) % c.replicas());
  return victims;
}

/// Only a bare majority runs, and the operator removes one of its members by mistake. The leader
/// has not yet noticed that the others are down.
void remove_needed_member(operator_context& context, admin_client& admin) {
  cluster& c = context.cluster;
  const auto leader = c.leader();
  const auto running_followers = [&] {
    std::vector<std::size_t> found;
    for (std::size_t i = 0; i < c.replicas(); ++i)
      if (c.is_running(i) && i != leader) found.push_back(i);
    return found;
  };
  const std::vector<std::size_t> running = running_followers();
  if (!leader || running.empty() || 2 * running.size() + 1 != c.replicas()) return;
  context.wait(c.election_timeout() / 2);  // lets their last answers arrive
  if (c.leader() != leader || running_followers() != running) return;
  if (c.properties().committed_under().voters.size() != c.replicas()) return;
  const admin_request removal{admin_verb::remove, c.members()[running.front()].name};
  admin.ask_and_wait(*leader, removal, 4 * c.election_timeout());
}

}  // namespace

void inspect(operator_context& context, admin_client& admin, const fault& f) {
  cluster& c = context.cluster;
  // The leader notices a member that is cut off after an election timeout.
  context.wait(time_to_hand_over + time_to_stop + c.election_timeout());
  const std::vector<net::address> servers = c.addresses();
  // The members fail as soon as the status says that they may.
  actors::cluster_health health;
  for (int tries = 0; tries < 4 && health.survives == 0; ++tries) {
    context.wait(tries == 0 ? 0 : c.election_timeout());
    health = context.health_of(servers);
  }
  if (health.survives == 0 || !is_steady(c) || context.world.halted()) return;
  const std::vector<std::size_t> victims = victims_of(c, f, health.survives);
  told_fault told{{}, "ended, because status says that the cluster survives it"};
  for (const std::size_t victim : victims) {
    told.who.push_back(c.host_of_replica(victim));
    c.hold(victim, true);
    c.end(victim, is_severe_variant(f) ? ending::power_loss : ending::killed);
  }
  context.announce(f, told, [] { return true; });
  if (!is_first_variant(f)) remove_needed_member(context, admin);
  if (!writes_go_on(context, 10 * second + 40 * c.election_timeout())) {
    context.report(
        "status is a promise",
        absl::Substitute(
            "status said \"$0\", but writes stopped after that failure",
            actors::verdict_sentences(health)));
  }
  for (const std::size_t victim : victims) {
    c.hold(victim, false);
    c.start_again(victim);
  }
}

void elect_with_slow_disks(operator_context& context) {
  cluster& c = context.cluster;
  const auto leader = c.leader();
  if (!leader) return;
  const sim_duration sync = c.election_timeout() * 7 / 4;
  context.set_sync_time(sync);
  c.end(*leader, ending::killed);
  c.start_again(*leader);
  if (!writes_go_on(context, 10 * second + 150 * c.election_timeout())) {
    context.report(
        "slow disks elect a leader",
        absl::StrCat("nothing is committed while syncs take ", sync / millisecond, " ms"),
        "replicas");
  }
  context.set_sync_time(0);
}

}  // namespace atomix::sim

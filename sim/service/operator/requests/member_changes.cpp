// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/member_changes.hpp"

#include "actors/rules/member_lists.hpp"
#include "sim/world/plans/fault_details.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <set>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration time_to_repeat_removal = 2 * second;
constexpr sim_duration time_to_change_members = 30 * second;

/// Returns the leader in half of the cases, and otherwise the fault's target.
std::size_t member_hit_by(const fault& f, const cluster& c) {
  const std::size_t target = f.target % c.replicas();
  return is_first_variant(f) ? c.leader().value_or(target) : target;
}

}  // namespace

void member_changes::transfer_leadership(const fault& f) {
  cluster& c = context_.cluster;
  if (c.replicas() < 2) return;
  context_.announce(
      f, {{}, "the leader is asked to hand over"}, [&c, before = c.properties().elections()] {
        return c.properties().elections() != before;
      });
  transfer_once(f, prng{(f.target << 40U) ^ (f.group << 16U) ^ f.detail});
}

/// Most requests name a member, and a third of those members get no message from the leader.
void member_changes::transfer_once(const fault& f, prng rng) {
  cluster& c = context_.cluster;
  const sim_time end = std::max(f.start + f.duration, context_.world.now());
  const sim_duration left = end - context_.world.now();
  const std::uint64_t how = rng.below(9);
  const std::uint64_t distance = rng.between(1, c.replicas() - 1);
  const sim_duration pause = rng.between(5, 1'000) * millisecond;
  if (pause < left) context_.faults.schedule(pause, [=, this] { transfer_once(f, rng); });
  const auto leader = c.leader();
  if (!leader) return;
  const std::size_t other = (*leader + distance) % c.replicas();
  if (how == 0 && c.is_running(other)) return admin_.ask(other, {admin_verb::transfer, ""});
  if (how <= 2) return admin_.ask(*leader, {admin_verb::transfer, ""});
  if (how <= 4) {
    context_.faults.partition(
        f.with_duration(std::min(left, c.election_timeout() * 3 / 2)),
        {{c.host_of_replica(*leader), c.host_of_replica(other)}});
  }
  admin_.ask(*leader, {admin_verb::transfer, c.members()[other].name});
}

void member_changes::remove_members(const fault& f) {
  cluster& c = context_.cluster;
  const std::size_t replica = member_hit_by(f, c);
  if (!c.leader() || !c.can_spare_one()) return;
  remove_by_fault(f, replica);
  // Remove a second member at the same time. Its change must wait for the first.
  if (c.replicas() >= 5 && is_severe_variant(f)) remove_by_fault(f, (replica + 1) % c.replicas());
}

void member_changes::remove_by_fault(const fault& f, std::size_t replica) {
  cluster& c = context_.cluster;
  context_.announce(
      f,
      {{c.host_of_replica(replica)}, "is removed from the cluster, and joins later"},
      [&c, replica, before = c.number_of(replica)] { return c.number_of(replica) != before; });
  remove(replica, f.duration, [](const absl::Status&) {});
}

void member_changes::remove(
    std::size_t replica, sim_duration away, std::function<void(const absl::Status&)> done) {
  context_.cluster.begin_removal(replica, away);
  const sim_time until = context_.world.now() + time_to_repeat_removal;
  ask_leader(std::make_shared<removal>(removal{replica, until, std::move(done)}));
}

void member_changes::ask_leader(const std::shared_ptr<removal>& r) {
  cluster& c = context_.cluster;
  const auto leader = c.leader();
  if (!leader) return on_answer(r, absl::UnavailableError("there is no leader"));
  const admin_request request{admin_verb::remove, c.members()[r->replica].name};
  admin_.ask(*leader, request, [this, r](const admin_outcome& outcome) {
    on_answer(r, outcome ? outcome->status : absl::UnavailableError("the connection has ended"));
  });
}

void member_changes::on_answer(const std::shared_ptr<removal>& r, const absl::Status& answer) {
  r->may_have_begun = r->may_have_begun || absl::IsUnavailable(answer);
  const bool is_done = answer.ok() || (r->may_have_begun && absl::IsNotFound(answer));
  if (!is_done && r->may_have_begun && context_.world.now() < r->until) {
    // A new leader is asked before it knows much about the others.
    const sim_duration pause = (absl::IsUnavailable(answer) ? 2 : 200) * millisecond;
    return context_.world.after(pause, process_id{}, [this, r] { ask_leader(r); });
  }
  context_.cluster.end_removal(r->replica, !is_done && !r->may_have_begun);
  r->done(is_done ? absl::OkStatus() : answer);
}

bool member_changes::replace(std::size_t replica, ending how) {
  cluster& c = context_.cluster;
  if (!c.may_rename()) return false;
  c.end(replica, how);
  c.rename(replica);
  return true;
}

void member_changes::replace_member(const fault& f) {
  cluster& c = context_.cluster;
  const std::size_t replica = member_hit_by(f, c);
  if (!replace(replica, is_severe_variant(f) ? ending::power_loss : ending::killed)) return;
  context_.announce(
      f, {{c.host_of_replica(replica)}, "is replaced by " + c.members()[replica].name}, [&c] {
        return c.can_spare_one();
      });
  context_.faults.restart(replica, f.duration);
}

bool member_changes::are_replicas_the_voters() const {
  const raft::configuration now = context_.committed_members();
  std::set<node_id> replicas;
  for (std::size_t i = 0; i < context_.cluster.replicas(); ++i)
    replicas.insert(context_.cluster.number_of(i));
  // A log of format 1 has no configuration.
  return now.voters.empty() || (now.outgoing.empty() && now.voters == replicas);
}

void member_changes::await_members() {
  if (!context_.faults.are_all_in_core()) return;
  if (context_.wait_until([this] { return are_replicas_the_voters(); }, time_to_change_members))
    return;
  const raft::configuration now = context_.committed_members();
  context_.report(
      "changes of members end",
      absl::Substitute(
          "the voters are not the $0 servers that run: the members are $1; $2$3",
          context_.cluster.replicas(),
          actors::names_of(now),
          now.voters.size(),
          now.outgoing.empty() ? " of them vote" : " of them vote, and a change is under way"),
      "replicas");
}

}  // namespace atomix::sim

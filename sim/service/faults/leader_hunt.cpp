// SPDX-License-Identifier: Apache-2.0
#include "sim/service/faults/leader_hunt.hpp"

#include "actors/base/parse.hpp"

#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

// Without an ending, the process is paused.
constexpr std::array<std::optional<ending>, 3> process_endings{
    std::nullopt, ending::power_loss, ending::killed};

bool appends_a_command(const raft::effects& out) {
  return std::ranges::any_of(
      out.save.entries, [](const raft::entry& e) { return e.kind == raft::entry_kind::command; });
}

template <class Predicate>
bool commits(const raft::effects& out, const Predicate& matches) {
  return std::any_of(out.committed.begin(), out.committed.end(), [&](const raft::entry& e) {
    if (e.kind != raft::entry_kind::command) return false;
    const auto body = actors::parse<log::Entry>(e.data.view());
    return body && matches(*body);
  });
}

bool opens_a_session(const raft::effects& out) {
  return commits(out, [](const log::Entry& e) { return e.has_open_session(); });
}

bool carries_a_command(const raft::effects& out, session_id session) {
  return commits(out, [session](const log::Entry& e) {
    return e.has_command() && e.command().session() == session.value();
  });
}

}  // namespace

leader_hunt::leader_hunt(world& w, cluster& c, cluster_faults& actions, const fault& f)
    : world_(w),
      cluster_(c),
      actions_(actions),
      fault_(f),
      end_(w.now() + f.duration),
      rng_((f.target << 40U) ^ (f.group << 16U) ^ f.detail) {}

void leader_hunt::stepped(std::size_t replica, const raft::status& now, const raft::effects& out) {
  const bool leads = now.role == raft::role_name::leader;
  if (fault_.kind == fault_kind::hunted_newcomer) {
    if (leads && opens_a_session(out)) hunt_newcomers();
  } else if (fault_.kind == fault_kind::client_paused) {
    if (leads) hunt_client(out);
  } else {
    hunt_replica(replica, now, out);
  }
}

void leader_hunt::note_strike(const char* prefix, std::size_t target) {
  world_.note(trace_kind::fault, process_id{}, target, [&] {
    return absl::StrCat(std::string{to_string(fault_.kind)}, " strikes ", prefix, target + 1);
  });
}

/// The client is paused just before its answer arrives, which may be out of date when it wakes.
void leader_hunt::hunt_client(const raft::effects& out) {
  const session_id session = cluster_.all_clients().session_of(fault_.target % cluster_.clients());
  if (session.is_none() || !carries_a_command(out, session)) return;
  const fault pause = fault_.with_duration(end_ - world_.now());
  end_ = world_.now();  // the hunt strikes only once
  actions_.schedule(0, [&actions = actions_, pause] { actions.pause_client(pause); });
}

void leader_hunt::hunt_newcomers() {
  constexpr sim_duration time_to_strike = 3 * second;
  if (end_ < world_.now() + time_to_strike) return;
  for (std::size_t i = 0; i < cluster_.clients(); ++i) {
    if (!cluster_.all_clients().is_connecting(i) || struck_.contains(i)) continue;
    struck_[i] = end_;
    fault one = fault_.with_duration(end_ - world_.now());
    one.target = i;
    note_strike("c", i);
    strike_newcomer(one);
  }
}

/// The client learns late that its session is open, and is cut off right after that. So it learns
/// nothing more about how long its session lives.
void leader_hunt::strike_newcomer(const fault& one) {
  const fault pause = one.with_duration(rng_.between(300, 2'000) * millisecond);
  const fault cut = one.with_duration(one.duration - pause.duration);
  const host_pairs pairs = pairs_around(cluster_.host_of_client(one.target), actions_.hosts());
  // The client wakes, and handles its queued input before the partition begins.
  const auto after_pause = [&actions = actions_, cut, pairs] {
    actions.schedule(microsecond, [&actions, cut, pairs] { actions.partition(cut, pairs); });
  };
  actions_.schedule(0, [&w = world_, &actions = actions_, pause, after_pause] {
    actions.pause_client(pause);
    w.after(pause.duration, process_id{}, after_pause);
  });
}

/// Leaders get little time to replicate what they append, so that logs differ as much as they can.
/// Candidates are left alone with their new term. Only a minority is struck at a time.
void leader_hunt::hunt_replica(
    std::size_t replica, const raft::status& now, const raft::effects& out) {
  const bool leader = fault_.kind == fault_kind::hunted_leader;
  if (now.role != (leader ? raft::role_name::leader : raft::role_name::candidate)) return;
  std::erase_if(struck_, [&](const auto& each) { return each.second <= world_.now(); });
  const std::size_t most = std::max<std::size_t>(1, (cluster_.replicas() - 1) / 2);
  if (struck_.contains(replica) || struck_.size() >= most) return;
  const bool is_new = std::exchange(terms_[replica], now.state.term) != now.state.term;
  if (!is_new && !(leader && appends_a_command(out))) return;
  // Half of the leaders are struck only when they append a command.
  if (leader && is_new && rng_.chance(1, 2)) return;
  fault one = fault_.with_duration(rng_.between(100, 900) * millisecond);
  one.target = replica;
  one.detail = rng_.below(64);
  struck_[replica] = world_.now() + one.duration;
  note_strike("n", replica);
  leader ? strike_leader(one) : strike_candidate(one);
}

void leader_hunt::strike_leader(const fault& one) {
  const std::uint64_t way = rng_.below(8);
  if (way < 3) return strike_process(one, process_endings.at(way));
  if (way >= 5) return cut_off(one);
  actions_.harm_replica(one, way == 3 ? fault_kind::full_disk : fault_kind::slow_disk);
}

void leader_hunt::strike_candidate(const fault& one) {
  const std::uint64_t way = rng_.below(6);
  if (way < 2) return strike_process(one, process_endings.at(way));
  way == 2 ? cut_off(one) : slow_down_voters(one);
}

/// Strikes between two steps: at once, or after some of the target's messages have arrived.
void leader_hunt::strike_process(fault one, std::optional<ending> how) {
  const std::uint64_t waits = rng_.below(2);
  const sim_duration wait = waits * rng_.between(50, 3'000) * microsecond;
  one.detail = 0;
  actions_.schedule(wait, [&actions = actions_, one, how] {
    how ? actions.crash(one, one.target, *how) : actions.harm_replica(one, fault_kind::paused);
  });
}

/// Slows the voters' disks, so that their votes arrive when the candidate is in a later term.
void leader_hunt::slow_down_voters(const fault& one) {
  const std::uint64_t slower = rng_.between(1'000, 8'000);
  std::vector<std::size_t> voters;
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    if (i != one.target) voters.push_back(i);
  actions_.slow_disks(one.with_duration(rng_.between(5, 50) * millisecond), voters, slower);
}

/// Cuts the links within the current step, so that its messages are dropped too. The target is cut
/// off from all hosts; or it only receives; or it reaches only the clients and one replica.
void leader_hunt::cut_off(const fault& one) {
  const host_id host = cluster_.host_of_replica(one.target);
  const host_id spared = cluster_.host_of_replica(rng_.below(cluster_.replicas()));
  const std::uint64_t how = rng_.below(3);
  host_pairs pairs = pairs_around(host, actions_.hosts());
  std::erase_if(pairs, [&](const auto& pair) {
    const host_id other = pair.first == host ? pair.second : pair.first;
    if (how == 0) return false;
    if (how == 1) return pair.first != host;
    return other >= cluster_.replicas() || other == spared;
  });
  actions_.partition(one, pairs);
}

}  // namespace atomix::sim

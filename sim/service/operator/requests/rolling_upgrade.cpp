// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/rolling_upgrade.hpp"

#include "actors/rules/format_1.hpp"
#include "sim/service/history/needed_features.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

namespace atomix::sim {
namespace {

constexpr sim_duration time_to_finish_upgrade = 30 * second;

auto contained_in(const std::set<std::string>& features) {
  return [&features](const std::string& feature) {
    return features.contains(feature);
  };
}

}  // namespace

rolling_upgrade::rolling_upgrade(
    operator_context& context, admin_client& admin, const client_history& book)
    : context_(context), admin_(admin), book_(book), rng_(context.world.rng_for("upgrade")) {
  const cluster_options& options = context_.cluster.options();
  if (!options.has_upgrade()) return;
  for (std::size_t i = 0; i < context_.cluster.replicas(); ++i) {
    if (((options.older_programs >> i) & 1U) == 0) continue;
    if (((options.rollbacks >> i) & 1U) != 0) to_go_back_.insert(i);
    upgrade_later(i);
  }
  if (options.finish != finish_never) finish_later();
}

// --- Programs

sim_duration rolling_upgrade::draw_wait() {
  const std::uint64_t longest = context_.cluster.options().upgrade_ms;
  return rng_.between(longest / 20, longest) * millisecond;
}

void rolling_upgrade::upgrade_later(std::size_t replica) {
  context_.faults.schedule(draw_wait(), [this, replica] {
    restart_with(replica, program_age::newer);
    if (to_go_back_.contains(replica)) go_back_later(replica);
  });
}

/// Rolls a replica back, usually after all were upgraded. A feature may be turned on while it
/// restarts.
void rolling_upgrade::go_back_later(std::size_t replica) {
  const auto go_back = [this, replica] {
    to_go_back_.erase(replica);
    const std::set<std::string> on = context_.committed_members().features;
    if (std::ranges::any_of(context_.cluster.programs().added_features(), contained_in(on))) return;
    restart_with(replica, program_age::older);
    upgrade_later(replica);
  };
  const auto is_due = [this, replica, waits_for_all = rng_.chance(3, 4)] {
    const cluster& c = context_.cluster;
    const bool is_upgraded = c.is_running(replica) && !c.is_old(replica);
    return context_.faults.is_healed() || (waits_for_all ? are_all_newer() : is_upgraded);
  };
  context_.when(is_due, ~sim_time{0}, [this, go_back] {
    context_.faults.schedule(draw_wait() / 4, go_back);
  });
}

void rolling_upgrade::restart_with(std::size_t replica, program_age which) {
  cluster& c = context_.cluster;
  const bool is_older = which == program_age::older;
  const char* const words = is_older ? " goes back to the older program" : " is upgraded";
  context_.world.remark(trace_kind::fault, c.host_of(replica).name() + words);
  c.install(replica, which);
  if (!c.is_running(replica) || c.is_old(replica) == is_older) return;
  c.end(replica, ending::stopped);
  context_.faults.restart(replica, time_to_hand_over + 2 * time_to_stop);
}

bool rolling_upgrade::are_all_newer() const {
  const cluster& c = context_.cluster;
  for (std::size_t i = 0; i < c.replicas(); ++i)
    if (c.is_old(i) || !c.ever_ran_newer(i)) return false;
  return true;
}

// --- The end of the upgrade

void rolling_upgrade::finish_later() {
  context_.world.after(rng_.between(100, 1'000) * millisecond, process_id{}, [this] { finish(); });
}

/// Asks to finish the upgrade, also while members run the older version, and sometimes at a
/// follower.
void rolling_upgrade::finish() {
  const cluster& c = context_.cluster;
  if (is_over_) return;
  // The configuration in force may yet be lost with its leader.
  if (is_finished()
      && std::ranges::includes(context_.committed_members().features, c.programs().features()))
    return;
  const bool is_soon =
      c.options().finish == finish_soon && (to_go_back_.empty() || !are_all_newer());
  const std::size_t any = rng_.below(c.replicas());
  const std::size_t asked = rng_.chance(1, 6) ? any : c.leader().value_or(any);
  if ((!is_soon && !context_.faults.is_healed()) || c.actors_of(asked) == nullptr)
    return finish_later();
  ++finishes_;
  has_asked_older_ = has_asked_older_ || c.is_old(asked);
  admin_.ask(asked, {admin_verb::finish, ""}, [this](const admin_outcome& outcome) {
    if (outcome && absl::IsFailedPrecondition(outcome->status)) --finishes_;
    finish_later();
  });
}

bool rolling_upgrade::is_finished() const {
  const raft::configuration& now = context_.cluster.properties().committed_under();
  return std::ranges::includes(now.features, context_.cluster.programs().features());
}

void rolling_upgrade::await_finish() {
  const cluster& c = context_.cluster;
  bool must_succeed = c.options().has_upgrade() && c.options().finish != finish_never;
  for (std::size_t i = 0; i < c.replicas(); ++i)
    must_succeed = must_succeed && context_.faults.in_core(i) && !c.is_doomed(i);
  // A stray server may be among the members.
  const auto is_over = [this] {
    return is_finished() || !context_.committed_members().learners.empty();
  };
  if (must_succeed && !context_.wait_until(is_over, time_to_finish_upgrade)) {
    context_.report(
        "upgrades end",
        absl::Substitute(
            "not all features are on, $0 s after all members got the newer program",
            time_to_finish_upgrade / second),
        "replicas");
  }
  is_over_ = true;
}

// --- Features that come on

void rolling_upgrade::stepped(const core_step& step) {
  if (!context_.cluster.options().has_upgrade()) return;
  known_features& known = features_[step.now.self];
  const raft::entry_id by = step.after.configured_by();
  if (std::exchange(known.configured_by, by) == by) return;
  const std::set<std::string> before = std::exchange(known.on, step.after.members().features);
  context_.cluster.traffic().refusals().note_features(known.on);
  if (!std::holds_alternative<raft::reconfigure>(step.in)) return;
  std::set<std::string> added;
  std::ranges::set_difference(known.on, before, std::inserter(added, added.end()));
  if (added.empty()) return;
  check_members(added, step);
  if (!step.after.members().successors.empty()) added.erase(actors::feature_successors);
  cluster& c = context_.cluster;
  if (finishes_ == 0) check_need(added, c.host_of(c.replica_of(step.now.self)).name());
}

/// Returns the features that any call so far needs. A call that has failed may still be on its way.
std::set<std::string> rolling_upgrade::needed_features() const {
  const cluster& c = context_.cluster;
  std::set<std::string> needed = context_.needed_features();
  for (const recorded_call& call : book_.calls()) {
    needed.merge(
        features_needed_by(c.machines(), call.resource.type, call.is_query, call.operation));
  }
  for (const std::string& type : book_.barrier_types())
    needed.insert(actors::feature_of_type(type));
  // In format 1, a member whose id is not derived from its name is a newcomer.
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (c.number_of(i) != actors::id_of(c.members()[i].name))
      needed.insert(actors::feature_format_2);
  }
  return needed;
}

/// Every feature needs format 2, and format 2 brings all features except versions of types.
void rolling_upgrade::check_need(
    const std::set<std::string>& added, const std::string& leader) const {
  const std::set<std::string> needed = needed_features();
  const bool begins_format_2 = added.contains(actors::feature_format_2)
                               && !std::ranges::all_of(needed, actors::format_1::has);
  for (const std::string& feature : added) {
    if (needed.contains(feature) || (begins_format_2 && !actors::is_version_feature(feature)))
      continue;
    // While all members are older, a request to finish asks for the features that they have. Those
    // come on even if the request is then refused, because a member has been upgraded meanwhile.
    if (has_asked_older_ && !context_.cluster.programs().added_features().contains(feature))
      continue;
    return context_.report(
        "features wait for a need",
        "turns on '" + feature + "', although no request needs it and the upgrade is not finished",
        leader);
  }
}

/// A leader cannot know that a member was rolled back before the two are connected.
void rolling_upgrade::check_members(
    const std::set<std::string>& added, const core_step& step) const {
  cluster& c = context_.cluster;
  const auto lacked = std::ranges::find_if(added, contained_in(c.programs().added_features()));
  if (lacked == added.end()) return;
  const auto& members = step.after.members().members;
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    const node_id member = c.number_of(i);
    // A member without a UUID is absent, and leaves with the next change.
    if (!members.contains(member) || members.at(member).uuid.empty()) continue;
    const bool is_known = member == step.now.self || c.are_linked(step.now.self, member);
    if (c.ever_ran_newer(i) && !(c.is_old(i) && is_known)) continue;
    return context_.report(
        "members have all features",
        absl::StrCat("turns on '", *lacked, "', which ", c.host_of(i).name(), " lacks"),
        c.host_of(c.replica_of(step.now.self)).name());
  }
}

}  // namespace atomix::sim

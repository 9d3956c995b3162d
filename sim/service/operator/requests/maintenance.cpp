// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/maintenance.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration time_for_task = 30 * second;

/// One maintenance task of the operator. Requires: the cluster is steady.
class maintenance_task {
 public:
  maintenance_task(
      operator_context& context, admin_client& admin, member_changes& changes, prng rng)
      : context_(context),
        cluster_(context.cluster),
        admin_(admin),
        changes_(changes),
        rng_(rng),
        leader_(cluster_.leader().value_or(0)) {}

  void run() {
    if (cluster_.replicas() == 1) return ask_last_member();
    const std::size_t follower =
        (leader_ + rng_.between(1, cluster_.replicas() - 1)) % cluster_.replicas();
    const std::size_t any = rng_.chance(1, 2) ? leader_ : follower;
    // A cluster of two cannot spare a member, so it gets only the first three tasks.
    switch (rng_.below(cluster_.replicas() == 2 ? 3 : 6)) {
      case 0:
        return transfer_to(follower);
      case 1:
        return transfer_to(std::nullopt);
      case 2:
        return ask_for_no_change(follower);
      case 3:
        return remove(any);
      case 4:
        return replace(any);
      default:
        return stop(follower);
    }
  }

 private:
  [[nodiscard]] const std::string& name_of(std::size_t replica) const {
    return cluster_.members()[replica].name;
  }
  void report(std::string sentence) const {
    context_.report("maintenance succeeds", std::move(sentence), cluster_.host_of(leader_).name());
  }

  void expect(std::size_t server, const admin_request& request, absl::StatusCode code) {
    if (!cluster_.is_running(server)) return report(name_of(server) + " has stopped");
    const admin_outcome outcome = admin_.ask_and_wait(server, request, time_for_task);
    if (outcome && outcome->status.code() == code) return;
    report(
        absl::Substitute(
            "without a fault, $0 must end with $1, but ends with $2",
            request.words(),
            absl::StatusCodeToString(code),
            outcome ? outcome->status.ToString() : "no answer"));
  }

  /// Sends a request that must end with `code`, and leave the term and the members unchanged.
  void expect_no_change(std::size_t server, const admin_request& request, absl::StatusCode code) {
    const std::uint64_t elections = cluster_.properties().elections();
    const raft::configuration members = context_.committed_members();
    expect(server, request, code);
    context_.wait(cluster_.election_timeout() / 2);
    if (cluster_.properties().elections() != elections || context_.committed_members() != members)
      report(request.words() + " changes the leader or the members, although it must not");
  }

  void ask_last_member() {
    expect_no_change(0, {admin_verb::transfer, ""}, absl::StatusCode::kUnavailable);
    expect_no_change(0, {admin_verb::remove, name_of(0)}, absl::StatusCode::kFailedPrecondition);
  }

  void ask_for_no_change(std::size_t follower) {
    expect_no_change(leader_, {admin_verb::transfer, name_of(leader_)}, absl::StatusCode::kOk);
    for (const admin_verb verb : {admin_verb::transfer, admin_verb::remove}) {
      expect_no_change(leader_, {verb, "unknown"}, absl::StatusCode::kNotFound);
      expect_no_change(follower, {verb, name_of(follower)}, absl::StatusCode::kFailedPrecondition);
    }
  }

  void transfer_to(std::optional<std::size_t> successor) {
    const admin_request request{admin_verb::transfer, successor ? name_of(*successor) : ""};
    expect(leader_, request, absl::StatusCode::kOk);
    const auto now = cluster_.leader();
    if (!now || now == leader_ || (successor && now != successor)) {
      report(
          absl::StrCat(
              "after ", request.words(), ", the leader is ", now ? name_of(*now) : "none"));
    }
  }

  void remove(std::size_t replica) {
    const auto answer = std::make_shared<std::optional<absl::Status>>();
    changes_.remove(replica, 100 * millisecond, [answer](const absl::Status& s) { *answer = s; });
    context_.wait_until([&answer] { return answer->has_value(); }, time_for_task);
    const absl::Status status = answer->value_or(absl::DeadlineExceededError("no answer"));
    if (!status.ok()) {
      report(
          "without a fault, the removal of " + name_of(replica) + " fails: " + status.ToString());
    }
  }

  void replace(std::size_t replica) {
    const ending how = rng_.chance(1, 2) ? ending::killed : ending::power_loss;
    if (changes_.replace(replica, how)) cluster_.start_again(replica);
  }

  /// A member that is down cannot take over, but it can be removed.
  void stop(std::size_t follower) {
    cluster_.end(follower, rng_.chance(1, 2) ? ending::killed : ending::power_loss);
    context_.wait(cluster_.election_timeout() * 3 / 2);
    expect_no_change(
        leader_, {admin_verb::transfer, name_of(follower)}, absl::StatusCode::kUnavailable);
    if (rng_.chance(1, 2)) remove(follower);
    if (rng_.chance(1, 2)) transfer_to(std::nullopt);
    cluster_.start_again(follower);
  }

  operator_context& context_;
  cluster& cluster_;
  admin_client& admin_;
  member_changes& changes_;
  prng rng_;
  const std::size_t leader_;  // the leader when the task begins
};

}  // namespace

void do_maintenance(
    operator_context& context, admin_client& admin, member_changes& changes, const fault& f) {
  if (!context.wait_until_steady(3 * second)) return;
  context.announce(f, {{}, "transfers, removals and replacements begin"}, [] { return true; });
  prng rng = context.world.rng_for("maintenance");
  for (int tasks = 0; tasks < 3; ++tasks) {
    // With slower syncs, a request reaches a new leader before its first acknowledgements do.
    context.set_sync_time(rng.chance(1, 2) ? context.cluster.election_timeout() / 10 : 0);
    maintenance_task{context, admin, changes, rng.fork()}.run();
    context.set_sync_time(0);
    if (context.wait_until_steady(time_for_task)) continue;
    return context.report(
        "maintenance succeeds",
        "after a task, not all servers become connected voters under a leader",
        "replicas");
  }
}

}  // namespace atomix::sim

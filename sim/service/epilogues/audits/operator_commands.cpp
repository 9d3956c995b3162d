// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/audits/operator_commands.hpp"

#include "actors/base/status_reply.hpp"
#include "actors/rules/members/goal.hpp"
#include "actors/rules/space_rules.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::sim {
namespace {

using actors::balance_goal;

struct operator_command {
  wire::Request request;
  /// Whether the command is true of this configuration.
  std::function<bool(const raft::configuration&)> is_done = nullptr;
  /// The expected answer of the leader, without a fault.
  absl::StatusCode due = absl::StatusCode::kOk;
};

absl::StatusCode code_of_command(const absl::StatusOr<wire::Response>& r) {
  if (!r.ok()) return r.status().code();
  return static_cast<absl::StatusCode>(
      r->quota_set().code() | r->balance_set().code() | r->kind_set().code()
      | r->session_list().code() | r->session_ended().code());
}

operator_command quota_command(std::uint64_t bytes) {
  operator_command made{{}, [bytes](const auto& c) { return actors::quota_of(c) == bytes; }};
  made.request.mutable_set_quota()->set_bytes(bytes);
  if (bytes != 0 && bytes < (64U << 10U)) made.due = absl::StatusCode::kInvalidArgument;
  return made;
}

operator_command balance_command(balance_goal goal) {
  operator_command made{{}, [goal](const auto& c) {
                          return actors::is_goal_set(c)
                                 && actors::recorded_goal(c).value_or(balance_goal{}) == goal;
                        }};
  made.request.mutable_set_balance()->set_quorum_hint(goal.quorum_hint);
  made.request.mutable_set_balance()->set_backup_count(goal.backup_count);
  if (goal.quorum_hint == 0 && goal.backup_count != 0)
    made.due = absl::StatusCode::kInvalidArgument;
  return made;
}

operator_command kind_command(const extra_server& member, member_kind kind) {
  operator_command made{{}, [id = member.view().raft.self, kind](const raft::configuration& c) {
                          return c.kind_of(id) == kind && c.outgoing.empty()
                                 && c.voters.contains(id) == (kind == member_kind::active);
                        }};
  made.request.mutable_set_kind()->set_name(member.setup().name);
  made.request.mutable_set_kind()->set_kind(static_cast<std::uint32_t>(kind));
  return made;
}

class commanding_operator {
 public:
  commanding_operator(audit_cluster& cluster, prng& rng) : cluster_(cluster), rng_(rng) {}

  /// Asks the leader. `meanwhile` may end the leader's process.
  void give(const operator_command& command, const std::function<void()>& meanwhile = nullptr) {
    const auto on_answer = [&](const wire::Response& answer) {
      if (code_of_command(answer) != absl::StatusCode::kOk) return;
      if (!command.is_done(cluster_.committed().members()))
        report(command.request, "succeeds before it is committed");
    };
    cluster_.set_sync_time(5 * millisecond);
    extra_server& asked = cluster_.leading_server();
    const auto answer =
        cluster_.ask(cluster_.auditor(), asked, command.request, on_answer, meanwhile);
    cluster_.set_sync_time(0);
    if (!meanwhile) expect(command.request, answer, command.due);
  }

  void set_quota() {
    const std::uint64_t drawn[] = {0, rng_.between(1, 65'535), (1U << 30U) + rng_.below(4)};
    const operator_command command =
        quota_command(drawn[std::min<std::uint64_t>(rng_.below(6), 2)]);
    give_through_faults(command);
    if (command.due != absl::StatusCode::kOk) return;
    if (status().quota_bytes != command.request.set_quota().bytes())
      report(command.request, "does not show in the status");
  }

  /// Ends with all members as voters.
  void set_balance() {
    const std::uint64_t all = cluster_.size();
    if (rng_.chance(1, 4)) give(balance_command({0, 1}));
    give_through_faults(balance_command({all, rng_.below(3)}));
    operator_command by_hand = kind_command(cluster_.member(0), member_kind::passive);
    by_hand.due = absl::StatusCode::kFailedPrecondition;
    give(by_hand);
    if (all > 1 && rng_.chance(1, 3)) {
      const std::uint64_t fewer = rng_.between(1, all - 1);
      reach_goal({fewer, all - fewer});
      reach_goal({all, 0});
    }
    give(balance_command({0, 0}));
  }

  void set_kinds() {
    const extra_server& follower = cluster_.member(cluster_.present_leader().value_or(0) + 1);
    operator_command demotion = kind_command(follower, member_kind::passive);
    if (cluster_.size() == 1) demotion.due = absl::StatusCode::kFailedPrecondition;
    give(demotion);
    give(kind_command(follower, member_kind::active));
  }

  /// Only the leader takes these commands, and only from an administrator.
  void give_wrongly() {
    wire::Request all[9] = {
        quota_command(1U << 29U).request,
        balance_command({1, 2}).request,
        kind_command(cluster_.member(0), member_kind::passive).request};
    all[3].mutable_list_sessions();
    all[4].mutable_end_session()->set_session(cluster_.auditor().link().id().value());
    all[5].mutable_transfer_leadership();
    all[6].mutable_remove_member()->set_name(cluster_.member(0).setup().name);
    all[7].mutable_finish_upgrade();
    all[8].mutable_snapshot()->set_client(1);
    if (cluster_.size() > 1) {
      const wire::Request& request = all[rng_.below(5)];
      const extra_server& follower = cluster_.member(cluster_.present_leader().value_or(0) + 1);
      const auto answer = cluster_.ask(cluster_.auditor(), follower, request);
      expect(request, answer, absl::StatusCode::kUnavailable);
    }
    for (int i = 0; i < 3 && cluster_.has_rules(); ++i) {
      const wire::Request& request = all[rng_.below(std::size(all))];
      const auto answer =
          cluster_.ask(cluster_.any_client(rng_), cluster_.leading_server(), request);
      expect(request, answer, absl::StatusCode::kPermissionDenied);
    }
  }

  [[nodiscard]] member_status status() {
    wire::Request request;
    request.mutable_status();
    const auto answer = cluster_.ask(cluster_.auditor(), cluster_.leading_server(), request);
    return actors::read_status(answer.value_or(wire::Response{}).status());
  }

 private:
  /// A command may be repeated.
  void give_through_faults(const operator_command& command) {
    if (rng_.chance(1, 6)) {
      give(command, [this] {
        cluster_.pause(rng_);
        end_leader(cluster_, rng_);
        cluster_.recover();
      });
    }
    give(command);
  }

  /// The leader may lose its vote.
  void reach_goal(balance_goal goal) {
    cluster_.note_outage_of_all();
    const operator_command command = balance_command(goal);
    give(command, [] {});
    const auto is_reached = [&] {
      const raft::configuration& now = cluster_.committed().members();
      return now.voters.size() == goal.quorum_hint && now.outgoing.empty();
    };
    if (!cluster_.wait_until(is_reached)) report(command.request, "changes no kind");
    cluster_.recover();
  }

  void expect(
      const wire::Request& request,
      const absl::StatusOr<wire::Response>& answer,
      absl::StatusCode due) const {
    if (code_of_command(answer) == due) return;
    report(
        request,
        absl::Substitute(
            "ends with $0, not with $1",
            absl::StatusCodeToString(code_of_command(answer)),
            absl::StatusCodeToString(due)));
  }

  void report(const wire::Request& request, const std::string& what) const {
    cluster_.report(
        "operators get true answers",
        absl::StrCat("the request {", request.ShortDebugString(), "} ", what));
  }

  audit_cluster& cluster_;
  prng& rng_;
};

}  // namespace

void give_commands(const audit_round& round) {
  commanding_operator giver{round.cluster, round.rng};
  for (int i = 0; i < 2 && round.cluster.goes_on(); ++i) {
    switch (round.rng.below(6)) {
      case 0:
        giver.set_quota();
        break;
      case 1:
        giver.set_balance();
        break;
      case 2:
        giver.set_kinds();
        break;
      case 3:
        giver.give_wrongly();
        break;
      case 4:
        take_snapshot(round.cluster, round.cluster.member(round.rng.below(3)), round.rng);
        break;
      default:
        save_and_restore(round);
    }
    round.act();
  }
}

}  // namespace atomix::sim

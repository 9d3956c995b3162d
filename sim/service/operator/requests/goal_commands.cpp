// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/goal_commands.hpp"

#include "actors/rules/members/goal.hpp"

#include "net/wire.pb.h"

#include "raft/core/configuration.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>

namespace atomix::sim {
namespace {

std::string text_of_goal(const std::optional<actors::balance_goal>& goal) {
  return goal ? absl::StrFormat("%d voters and %d backups", goal->quorum_hint, goal->backup_count)
              : "that of the options";
}

}  // namespace

goal_commands::goal_commands(operator_context& context) : context_(context) {
  if (context_.cluster.options().balance_options != 0) ask_later();
}

void goal_commands::ask_later() {
  context_.faults.schedule(rng_.between(200, 8'000) * millisecond, [this] {
    ask_later();
    if (!context_.cluster.leader()) return;
    if (rng_.chance(1, 3)) return ask({});
    ask({voters_of_options + rng_.between(1, 3), rng_.below(3)});
  });
}

void goal_commands::ask(const actors::balance_goal& goal) {
  const auto leader = context_.cluster.leader();
  if (!leader) return;
  asked_.push_back(goal);
  wire::Request request;
  request.mutable_set_balance()->set_quorum_hint(goal.quorum_hint);
  request.mutable_set_balance()->set_backup_count(goal.backup_count);
  connection_ = context_.connect(*leader);
  const std::size_t before = context_.cluster.properties().log().size();
  connection_->ask(request, [this, goal, before](const absl::StatusOr<wire::Response>& answer) {
    if (answer.ok() && answer->has_balance_set() && answer->balance_set().code() == 0)
      on_answer(goal, before);
  });
}

void goal_commands::promote_spares() {
  const auto has_spares = [this] {
    return !context_.cluster.properties().committed_under().spares.empty();
  };
  for (int tries = 0; tries < 10 && context_.cluster.options().balance_options != 0 && has_spares();
       ++tries) {
    ask({voters_of_options + 1, 0});
    context_.wait(second);
  }
}

std::vector<std::optional<actors::balance_goal>> goal_commands::goals_since(
    std::size_t skipped) const {
  std::vector<std::optional<actors::balance_goal>> goals;
  const std::vector<committed_entry>& log = context_.cluster.properties().log();
  for (const committed_entry& e : log) {
    if (e.entry.kind != raft::entry_kind::configuration) continue;
    if (count_upto(log, e.entry.id.index) <= skipped) goals.clear();
    const auto c = raft::decode_configuration(e.entry.data.view()).value_or(raft::configuration{});
    goals.push_back(actors::is_goal_set(c) ? actors::recorded_goal(c) : std::nullopt);
  }
  return goals;
}

void goal_commands::on_answer(const actors::balance_goal& goal, std::size_t entries_before) {
  if (!std::ranges::contains(goals_since(entries_before), std::optional{goal})) {
    report(
        "a command that sets " + text_of_goal(goal)
        + " succeeds, but no committed configuration has that goal");
  }
}

void goal_commands::check_at_rest() {
  if (asked_.empty()) return;
  std::optional<actors::balance_goal> last;
  for (const auto& goal : goals_since(0)) {
    if (goal ? !std::ranges::contains(asked_, *goal) : last.has_value()) {
      report(
          "the goal changes from " + text_of_goal(last) + " to " + text_of_goal(goal)
          + " without a command");
    }
    last = goal;
  }
  const auto leader = context_.cluster.leader();
  const auto status = last && leader ? context_.status_of(*leader) : std::nullopt;
  if (!status) return;
  const actors::balance_goal followed{status->balance.quorum_hint, status->balance.backup_count};
  // A command that is still on its way may change the goal.
  if (!status->balance.is_set || !std::ranges::contains(asked_, followed)) {
    report(
        "the leader follows " + text_of_goal(followed) + ", but a command has set "
        + text_of_goal(last));
  }
}

}  // namespace atomix::sim

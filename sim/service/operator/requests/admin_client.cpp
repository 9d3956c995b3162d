// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/admin_client.hpp"

#include "actors/base/refusal.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/log_damage.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration time_to_answer = 30 * second;

member_standing standing_in(const raft::configuration& c, const std::string& name) {
  if (actors::format_1::is_in_use(c)) return member_standing::unknown;
  const std::set<node_id> called = actors::members_called(c, name);
  if (called.empty()) return member_standing::absent;
  const bool stays = std::ranges::any_of(
      called, [&c](node_id id) { return c.voters.contains(id) || c.learners.contains(id); });
  return stays ? member_standing::member : member_standing::leaving;
}

wire::Request admin_question(const admin_request& request) {
  wire::Request question;
  if (request.verb == admin_verb::remove) {
    question.mutable_remove_member()->set_name(request.name);
  } else if (request.verb == admin_verb::finish) {
    question.mutable_finish_upgrade();
  } else {
    question.mutable_transfer_leadership()->set_to(request.name);
  }
  return question;
}

absl::Status admin_status(std::uint32_t code, const std::string& error) {
  return code == 0 ? absl::OkStatus() : actors::status_from_wire(code, error);
}

admin_outcome admin_outcome_in(const absl::StatusOr<wire::Response>& response, admin_verb verb) {
  if (!response.ok()) return std::nullopt;
  if (verb == admin_verb::remove && response->has_member_removed()) {
    const auto& said = response->member_removed();
    return admin_answer{admin_status(said.code(), said.error())};
  }
  if (verb == admin_verb::transfer && response->has_leadership_transferred()) {
    const auto& said = response->leadership_transferred();
    return admin_answer{admin_status(said.code(), said.error()), said.leader()};
  }
  if (verb == admin_verb::finish && response->has_upgrade_finished()) {
    const auto& said = response->upgrade_finished();
    return admin_answer{admin_status(said.code(), said.error())};
  }
  return admin_answer{absl::InternalError("the answer to another question")};
}

}  // namespace

void admin_client::ask(std::size_t replica, const admin_request& request, listener done) {
  if (request.verb == admin_verb::remove) context_.note_need({actors::feature_format_2});
  const std::uint64_t number = ++requests_;
  open_request& open = open_[number];
  open.replica = replica;
  open.node = context_.cluster.number_of(replica);
  open.server = context_.cluster.host_of(replica).id();
  open.request = request;
  open.done = std::move(done);
  note_state(open);
  // The gateway answers, and the news of the election may still be on its way there. A process that
  // has not stepped yet has no role.
  const node_view& view = views_[open.node];
  const bool role_may_be_unknown = view.has_just_won || view.process != open.server
                                   || (view.is_new_leader && request.verb == admin_verb::finish);
  count_case(conditional::answered_role, role_may_be_unknown);
  if (role_may_be_unknown) {
    server_state before = open.states.front();
    before.leads = false;
    open.states.insert(open.states.begin(), std::move(before));
  }
  open.connection = context_.connect(replica);
  // A connection must not be destroyed while it delivers an answer.
  const auto on_answer = [this, number, verb = request.verb](const auto& response) {
    context_.world.after(
        0, process_id{}, [this, number, outcome = admin_outcome_in(response, verb)] {
          finish(number, outcome);
        });
  };
  open.connection->ask(admin_question(request), on_answer);
  // After a power loss the connection would stay open for many seconds.
  context_.when(
      [this, number] { return !open_.contains(number) || !is_server_alive(open_.at(number)); },
      ~sim_time{0},
      [this, number] { finish(number, std::nullopt); });
}

void admin_client::stepped(const core_step& step) {
  node_view& view = views_[step.now.self];
  view.has_just_won =
      step.now.role == raft::role_name::leader && view.status.role != raft::role_name::leader;
  view.is_new_leader =
      view.has_just_won || (view.is_new_leader && view.status.commit == step.now.commit);
  view.status = step.now;
  view.process = context_.world.running();
  const raft::entry_id by = step.after.configured_by();
  if (std::exchange(view.configured_by, by) != by) view.members = step.after.members();
  for (auto& [number, open] : open_)
    if (open.node == step.now.self) note_state(open);
}

std::optional<std::string> admin_client::name_in(const node_view& view, node_id node) const {
  if (node.is_none()) return std::nullopt;
  const auto known = view.members.members.find(node);
  if (known != view.members.members.end()) return known->second.name;
  // In a log of format 1, ids are derived from names.
  for (const actors::member& m : context_.cluster.members())
    if (actors::format_1::is_in_use(view.members) && actors::id_of(m.name) == node) return m.name;
  return "";
}

// The log does not show at once that a member was rolled back.
upgrade_standing admin_client::upgrade_in(const raft::configuration& c) const {
  bool is_finished = true;
  bool is_ready = !c.members.empty() && !context_.cluster.has_gone_back();
  for (const std::string& feature : context_.cluster.programs().features()) {
    if (c.features.contains(feature)) continue;
    is_finished = false;
    for (const auto& [id, facts] : c.members)
      is_ready = is_ready && facts.offers.contains(feature);
  }
  if (is_finished) return upgrade_standing::finished;
  return is_ready ? upgrade_standing::ready : upgrade_standing::open;
}

void admin_client::note_state(open_request& open) {
  const node_view& view = views_[open.node];
  server_state now{
      view.status.role == raft::role_name::leader,
      name_in(view, view.status.leader),
      name_in(view, view.status.successor),
      standing_in(view.members, open.request.name)};
  for (const node_id id : actors::members_called(view.members, open.request.name))
    now.is_named_spare = now.is_named_spare || view.members.spares.contains(id);
  if (open.request.verb == admin_verb::finish) now.upgrade = upgrade_in(view.members);
  if (open.states.empty() || open.states.back() != now) open.states.push_back(std::move(now));
}

bool admin_client::is_server_alive(const open_request& open) const {
  return context_.cluster.host_of(open.replica).runs(open.server);
}

std::string admin_client::fault_of(const open_request& open, const admin_answer& answer) const {
  raft::configuration committed = context_.committed_members();
  // Before the first commit, a leader answers by the first snapshot, which its voters have too.
  if (context_.cluster.properties().log().empty()) {
    const auto held = recover_copy(context_.cluster.disk_of(open.replica));
    if (held.ok()) committed = held->recovered.start.members;
  }
  if (open.request.verb != admin_verb::finish) {
    return fault_of_answer(
        open.request, answer, open.states, standing_in(committed, open.request.name));
  }
  const bool is_finished =
      context_.cluster.is_old(open.replica) || upgrade_in(committed) == upgrade_standing::finished;
  return fault_of_finish(answer.status, open.states, is_finished);
}

void admin_client::check(const open_request& open, const admin_answer& answer) const {
  const std::string said = absl::Substitute(
      "answers $0 with \"$1\"",
      open.request.words(),
      answer.status.ok() && !answer.leader.empty() ? answer.leader + " leads"
                                                   : answer.status.ToString());
  const std::string& who = context_.cluster.host_of(open.replica).name();
  context_.world.remark(trace_kind::fault, absl::StrCat(who, " ", said));
  const std::string wrong = fault_of(open, answer);
  if (!wrong.empty()) context_.report("operators get true answers", said + ", but " + wrong, who);
}

void admin_client::finish(std::uint64_t number, const admin_outcome& outcome) {
  const auto ended = open_.extract(number);
  if (ended.empty()) return;
  const open_request& open = ended.mapped();
  // Check the answer only if the server is alive. Otherwise it may come from the next process,
  // whose states are unknown.
  if (outcome && is_server_alive(open)) check(open, *outcome);
  if (open.done) open.done(outcome);
}

admin_outcome admin_client::ask_and_wait(
    std::size_t replica, const admin_request& request, sim_duration limit) {
  const auto given = std::make_shared<std::optional<admin_outcome>>();
  ask(replica, request, [given](const admin_outcome& outcome) { given->emplace(outcome); });
  context_.wait_until([&given] { return given->has_value(); }, limit);
  return given->value_or(admin_outcome{});
}

void admin_client::await_answers() {
  const auto first_due = [this] {
    return std::ranges::find_if(
        open_, [this](const auto& each) { return context_.faults.in_core(each.second.replica); });
  };
  context_.wait_until([&] { return first_due() == open_.end(); }, time_to_answer);
  const auto late = first_due();
  if (late == open_.end()) return;
  context_.report(
      "operators get answers",
      absl::Substitute(
          "has not answered $0, $1 s after the faults",
          late->second.request.words(),
          time_to_answer / second),
      context_.cluster.host_of(late->second.replica).name());
}

}  // namespace atomix::sim

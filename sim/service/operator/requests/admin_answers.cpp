// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/admin_answers.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

/// What was true in at least one of the server's states during the request.
struct server_facts {
  bool led = false;
  bool followed = false;
  bool handed_over = false;
  bool handed_over_as_asked = false;
  bool is_named_leader = false;
  bool may_have_member = false;
  bool may_lack_member = false;
};

server_facts facts_about(const admin_request& request, const std::vector<server_state>& states) {
  server_facts facts;
  for (const server_state& s : states) {
    const bool is_unknown = s.named == member_standing::unknown;
    facts.led |= s.leads;
    facts.followed |= !s.leads;
    facts.handed_over |= s.successor.has_value();
    facts.handed_over_as_asked |=
        s.successor && (request.name.empty() || s.successor == request.name);
    facts.is_named_leader |= s.leads && s.leader == request.name;
    facts.may_have_member |= is_unknown || s.named == member_standing::member;
    facts.may_lack_member |= is_unknown || s.named == member_standing::absent;
  }
  return facts;
}

std::string unless_true(bool is_true, const char* fault) {
  return is_true ? "" : fault;
}

std::string fault_of_transfer(
    const admin_request& request,
    const admin_answer& answer,
    const std::vector<server_state>& states) {
  const server_facts facts = facts_about(request, states);
  // Without a name any member may win the election. The answer says which one did.
  const auto has_won = [&](const server_state& s) {
    return s.leader == answer.leader && (!s.leads || s.leader == request.name);
  };
  switch (answer.status.code()) {
    case absl::StatusCode::kOk:
      if (!facts.handed_over_as_asked && !facts.is_named_leader)
        return "it has not handed over as it was asked to";
      if (!request.name.empty() && answer.leader != request.name) return "another member has won";
      return unless_true(std::ranges::any_of(states, has_won), "that member has not taken over");
    case absl::StatusCode::kAborted:
      return unless_true(
          !request.name.empty() && facts.handed_over_as_asked,
          "it has not handed over to that member");
    case absl::StatusCode::kFailedPrecondition:
      return unless_true(
          facts.followed || facts.handed_over
              || std::ranges::any_of(states, &server_state::is_named_spare),
          "it leads, and is not handing over");
    case absl::StatusCode::kNotFound:
      return unless_true(
          !request.name.empty() && (facts.followed || facts.may_lack_member), "the member exists");
    case absl::StatusCode::kUnavailable:
      return unless_true(facts.led, "it does not lead");
    case absl::StatusCode::kDeadlineExceeded:
      return unless_true(facts.handed_over_as_asked, "it has not tried to hand over");
    default:
      return "a transfer has no such error";
  }
}

std::string fault_of_removal(
    absl::StatusCode code, const server_facts& facts, member_standing committed) {
  switch (code) {
    case absl::StatusCode::kOk:
      return unless_true(
          committed == member_standing::absent, "the committed configuration has that member");
    case absl::StatusCode::kFailedPrecondition:
      return unless_true(
          facts.followed || facts.may_have_member, "the removal is under way, or done");
    case absl::StatusCode::kNotFound:
      return unless_true(facts.may_lack_member, "the member exists");
    case absl::StatusCode::kUnavailable:
      return unless_true(facts.followed, "it still leads");
    default:
      return "a removal has no such error";
  }
}

}  // namespace

std::string admin_request::words() const {
  if (verb == admin_verb::finish) return "the request to finish the upgrade";
  if (verb == admin_verb::remove) return "the removal of " + name;
  return "a transfer to " + (name.empty() ? "any member" : name);
}

std::string fault_of_answer(
    const admin_request& request,
    const admin_answer& answer,
    const std::vector<server_state>& states,
    member_standing committed) {
  if (request.verb == admin_verb::transfer) return fault_of_transfer(request, answer, states);
  return fault_of_removal(answer.status.code(), facts_about(request, states), committed);
}

std::string fault_of_finish(
    const absl::Status& answer, const std::vector<server_state>& states, bool is_finished) {
  const server_facts facts = facts_about({admin_verb::finish, ""}, states);
  const auto is_open = [](const server_state& s) {
    return s.upgrade == upgrade_standing::open;
  };
  switch (answer.code()) {
    case absl::StatusCode::kOk:
      if (!facts.led) return "it does not lead";
      return unless_true(is_finished, "the committed configuration lacks a feature");
    case absl::StatusCode::kFailedPrecondition:
      return unless_true(std::ranges::any_of(states, is_open), "all members have all features");
    case absl::StatusCode::kUnavailable:
      return unless_true(facts.followed, "it leads");
    default:
      return "this request has no such error";
  }
}

}  // namespace atomix::sim

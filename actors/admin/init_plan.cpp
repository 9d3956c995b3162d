// SPDX-License-Identifier: Apache-2.0
#include "actors/admin/init_plan.hpp"

#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <set>

namespace atomix::actors {
namespace {

template <class Predicate>
init_answers::const_iterator find_init_state(const init_answers& given, Predicate holds) {
  return std::ranges::find_if(
      given, [&](const auto& each) { return each.second.ok() && holds(*each.second); });
}

std::set<std::string> names_listed_by(const wire::InitState& state) {
  std::set<std::string> names;
  for (const wire::Member& m : state.listed())
    names.insert(m.name());
  return names;
}

absl::Status lack_of_init_answer(const std::string& who, const absl::Status& why) {
  if (absl::IsUnimplemented(why)) {
    return absl::FailedPreconditionError(
        absl::StrCat(who, " runs a version without atomix init: upgrade it"));
  }
  const bool may_pass = absl::IsUnavailable(why) || absl::IsDeadlineExceeded(why);
  return {
      may_pass ? absl::StatusCode::kUnavailable : why.code(),
      absl::StrCat("a new cluster needs every member, but ", who, " fails: ", why.message())};
}

absl::Status lack_of_list(const init_answers& given) {
  for (const auto& [address, answer] : given)
    if (!answer.ok()) return lack_of_init_answer(escaped(address), answer.status());
  return absl::FailedPreconditionError(
      absl::StrCat(
          escaped(given.begin()->second->name()),
          " waits to join a cluster. Start the members of a new cluster with --cluster"));
}

// Adds the member to one of the lists of `plan`, or returns why it cannot take part.
absl::Status add_founder(
    const init_answers& given,
    const wire::InitState& lister,
    const wire::Member& m,
    init_plan& plan) {
  const auto own = find_init_state(given, [&](const auto& s) { return s.name() == m.name(); });
  if (own != given.end()) {
    plan.to_order.push_back(own->first);
    if (names_listed_by(*own->second) == names_listed_by(lister)) return absl::OkStatus();
    return absl::FailedPreconditionError(
        absl::Substitute(
            "$0 and $1 list different members: give all the same --cluster",
            escaped(lister.name()),
            escaped(m.name())));
  }
  const std::string who = absl::StrCat(escaped(m.name()), " at ", escaped(m.address()));
  const auto there = given.find(m.address());
  if (there == given.end()) {
    plan.to_ask.push_back(m.address());
    return absl::UnavailableError(absl::StrCat(who, " has not been asked yet"));
  }
  if (!there->second.ok()) return lack_of_init_answer(who, there->second.status());
  return absl::FailedPreconditionError(
      absl::Substitute(
          "$0 answers in place of $1: correct --cluster", escaped(there->second->name()), who));
}

}  // namespace

init_plan plan_init(const init_answers& given) {
  init_plan plan;
  plan.has_leader =
      find_init_state(given, [](const auto& s) { return s.knows_leader(); }) != given.end();
  if (plan.has_leader) return plan;
  const auto filled = find_init_state(given, [](const auto& s) { return s.has_data(); });
  const auto lister = find_init_state(given, [](const auto& s) { return !s.listed().empty(); });
  if (filled != given.end()) {
    plan.obstacle = absl::UnavailableError(
        absl::StrCat(
            escaped(filled->second->name()),
            " belongs to a cluster already, which has no leader. Check that the volumes of all "
            "members are mounted, and see atomix status"));
  } else if (lister == given.end()) {
    plan.obstacle = lack_of_list(given);
  }
  if (lister == given.end()) return plan;
  for (const wire::Member& m : lister->second->listed())
    plan.obstacle.Update(add_founder(given, *lister->second, m, plan));
  if (!plan.obstacle.ok()) plan.to_order.clear();
  return plan;
}

}  // namespace atomix::actors

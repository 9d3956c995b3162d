// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/generated_calls.hpp"

#include "actors/program/running_program.hpp"

#include "resources/counter/counter.hpp"
#include "resources/handle/grant_deadline.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

generated_calls::generated_calls(program_parts p)
    : program(std::move(p)), wrapper_(parts().context) {}

void generated_calls::use(
    const resource_type& type,
    const std::string& resource,
    repertoire calls,
    client_holdings& holdings) {
  uses_.push_back(type.generate_calls(
      {resource,
       parts().client,
       parts().host,
       calls,
       holdings.beliefs_of(resource),
       holdings.notes_of(resource),
       *this,
       at().rng_for(absl::StrCat("handle of ", resource, " at ", parts().client)),
       parts().claim}));
  if (const auto bound = session()) uses_.back()->bind(bound);
}

void generated_calls::bind(const std::shared_ptr<invoker>& session) {
  bound_to_ = session;
  for (const auto& each : uses_)
    each->bind(session);
}

void generated_calls::unbind() {
  wrapper_.give_up();
  for (const auto& each : uses_)
    each->unbind();
}

void generated_calls::go_on_in_next_session() {
  for (const auto& each : uses_)
    each->next_session();
}

bool generated_calls::let_go() {
  return std::any_of(uses_.begin(), uses_.end(), [](const auto& each) { return each->let_go(); });
}

// Reads the resources one after the other, each until its read succeeds.
void generated_calls::read_outcome() {
  if (uses_.empty()) return finished(absl::OkStatus());
  uses_[looked_]->read_outcome();
}

// After the deadline, a call would go to the next session, and generators would attribute its
// result to this one. So only one such call is made, here, and only the history checks it.
bool generated_calls::sees_deadline_passed() {
  if (deadline_ == nullptr || !deadline_->has_passed()) return false;
  if (session() != nullptr && !uses_.empty() && !std::exchange(has_called_late_, true))
    static_cast<void>(atomix::counter{session(), "late calls"}.increment_and_get());
  return true;
}

bool generated_calls::is_without_session() const {
  return has_no_session() || (deadline_ != nullptr && deadline_->was_seen_passed());
}

void generated_calls::session_changed(session_state state) {
  const bool is_open = state == session_state::connected || state == session_state::suspended;
  deadline_ = is_open && session() != nullptr ? session()->deadline() : nullptr;
  if (has_no_session() && !is_open) wrapper_.give_up();
  has_called_late_ = has_called_late_ && is_open;
  for (const auto& each : uses_)
    each->session_changed(state);
}

void generated_calls::session_left() {
  for (const auto& each : uses_)
    each->session_left();
}

void generated_calls::check_farewell() {
  for (const auto& each : uses_)
    each->session_over();
}

void generated_calls::call_ended(const absl::Status& how) {
  if (--open_ != 0) return one_ended(how);
  if (!looks() || !how.ok() || ++looked_ == uses_.size()) return finished(how);
  one_ended(how);
  read_outcome();
}

// Checks the deadline before `then` runs, so that `is_without_session` is up to date.
void generated_calls::after(sim_duration delay, std::function<void()> then) {
  at().after(delay, parts().process, [this, then = std::move(then)] {
    if (deadline_ != nullptr) static_cast<void>(deadline_->has_passed());
    then();
  });
}

void generated_calls::report(const std::string& check, const std::string& sentence) {
  parts().found.add(check, sentence, parts().client);
}

}  // namespace atomix::sim

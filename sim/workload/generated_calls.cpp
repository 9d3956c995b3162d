// SPDX-License-Identifier: Apache-2.0
#include "sim/workload/generated_calls.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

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
       holdings.of(resource),
       holdings.notes_of(resource),
       *this,
       at().chance_for(absl::StrCat("handle of ", resource, " at ", parts().client))}));
}

void generated_calls::bind(const std::shared_ptr<invoker>& session) {
  for (const auto& each : uses_)
    each->bind(session);
}

void generated_calls::unbind() {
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

// One after the other, each until all is well there.
void generated_calls::read_outcome() {
  uses_[looked_]->read_outcome();
}

void generated_calls::session_changed(session_state state) {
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

void generated_calls::call_began() {
  ++open_;
  began();
}

void generated_calls::call_ended(const absl::Status& how) {
  if (--open_ != 0) return one_ended(how);
  if (!looks() || !how.ok() || ++looked_ == uses_.size()) return finished(how);
  one_ended(how);
  read_outcome();
}

void generated_calls::after(sim_duration delay, std::function<void()> then) {
  at().after(delay, parts().process, std::move(then));
}

void generated_calls::report(const std::string& check, const std::string& sentence) {
  parts().found.add(check, sentence, parts().client);
}

}  // namespace atomix::sim

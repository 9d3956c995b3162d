// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/guest_role.hpp"

#include "sim/guest/roles/guests.hpp"
#include "sim/guest/workloads/workload.hpp"

#include <optional>
#include <utility>

namespace atomix::testing {

guest_role::guest_role(absl::StatusOr<guest::role_settings> settings)
    : settings_(std::make_shared<absl::StatusOr<guest::role_settings>>(std::move(settings))) {}

std::string guest_role::mistake(const node_options& how) const {
  if (!settings_->ok()) return std::string{settings_->status().message()};
  if (how.after_faults && calls_a_second() != 0) return "with after_faults it gets no calls";
  return guest::why_guests_are_unsupported();
}

void guest_role::declare(experiment& in) const {
  if (calls_a_second() == 0) return;
  const command_options& given = settings_->value().options;
  const guest::workload_facts facts = guest::facts_of_workload(given.calls).value();
  if (facts.has_keys) {
    in.linearizable(given.calls + "/*", facts.model);
  } else {
    const auto initial = given.calls == "bank" ? std::optional{checker::value{0}} : std::nullopt;
    in.consistent(given.calls, facts.model, given.isolation, initial);
  }
}

std::uint64_t guest_role::calls_a_second() const {
  const bool has_calls = settings_->ok() && !settings_->value().options.calls.empty();
  return has_calls ? settings_->value().options.rate : 0;
}

absl::Status guest_role::prepare(const std::vector<sim::user_node>& nodes, std::size_t node) const {
  return guest::prepare_data(settings_->value(), nodes, node);
}

task<absl::Status> guest_role::operator()(context& node) const {
  return guest::run_guest(node, settings_->value());
}

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/guest_role.hpp"

#include "sim/checker/workload.hpp"
#include "sim/guest/roles/guests.hpp"
#include "sim/guest/workloads/workload.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::testing {

guest_role::guest_role(absl::StatusOr<guest::role_settings> settings)
    : settings_(std::make_shared<absl::StatusOr<guest::role_settings>>(std::move(settings))) {}

std::string guest_role::mistake(const node_options& how) const {
  if (!settings_->ok()) return std::string{settings_->status().message()};
  if (how.after_faults && calls_a_second() != 0) return "with after_faults it gets no calls";
  const command_options& given = settings_->value().options;
  const bool has_more =
      !given.actions.empty() || !(given.upgrade + given.setup + given.check).empty();
  if (how.after_faults && !settings_->value().test_commands.empty())
    return "with after_faults it has no test commands";
  if (how.after_faults && has_more)
    return "with after_faults it has no actions, upgrade, setup or check";
  return guest::why_guests_are_unsupported();
}

void guest_role::declare(experiment& in) const {
  if (calls_a_second() == 0) return;
  const command_options& given = settings_->value().options;
  const guest::workload_facts facts = guest::facts_of_workload(given.calls).value();
  const std::string objects = facts.has_keys ? given.calls + "/*" : given.calls;
  if (!checker::workload::knows(facts.model)) {
    in.linearizable(objects, facts.model);
  } else {
    const auto initial = given.calls == "bank" ? std::optional{checker::value{0}} : std::nullopt;
    in.consistent(objects, facts.model, given.isolation, initial);
  }
}

std::uint64_t guest_role::calls_a_second() const {
  const bool has_calls = settings_->ok() && !settings_->value().options.calls.empty();
  return has_calls ? settings_->value().options.rate : 0;
}

void guest_role::describe(sim::user_node& node, bool is_first) const {
  if (!settings_->ok()) return;
  const command_options& given = settings_->value().options;
  for (const auto& [name, command] : given.actions)
    node.actions.push_back(name);
  node.has_upgrade = !given.upgrade.empty();
  node.has_setup = !given.setup.empty() && is_first;
  node.has_check = !given.check.empty();
  node.has_root = !given.root.empty();
  if (given.container) node.peers = given.root;
  if (!given.hostname.empty()) node.aliases.push_back(given.hostname);
  for (const std::string& each : given.aliases)
    if (!std::ranges::contains(node.aliases, each)) node.aliases.push_back(each);
  std::erase(node.aliases, node.name);
  node.addresses = given.addresses;
  node.test_commands = settings_->value().test_commands;
  node.awaits_setup_complete =
      node.is_guest && given.setup_complete.value_or(!node.test_commands.empty());
}

absl::Status guest_role::prepare(const std::vector<sim::user_node>& nodes, std::size_t node) const {
  return guest::prepare_data(settings_->value(), nodes, node);
}

task<absl::Status> guest_role::operator()(context& node) const {
  return guest::run_guest(node, settings_->value());
}

}  // namespace atomix::testing

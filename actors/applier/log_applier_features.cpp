// SPDX-License-Identifier: Apache-2.0
// What the features in a configuration of the log do to the applier.
#include "actors/applier/log_applier.hpp"
#include "actors/rules/format_1.hpp"

#include "resources/machine/listener_command.hpp"

#include "instrumentation/planted.hpp"
#include "raft/core/configuration.hpp"

#include <utility>

namespace atomix::actors {

void log_applier::plan_configuration(const raft::entry& entry) {
  auto c = raft::decode_configuration(entry.data.view());
  if (!c.ok()) return;
  use_configuration(*c, entry.id.index);
  if (planted(bug::stale_configuration) && !reached_.configured.is_none()) return;
  reached_.configured = entry.id.index;
  reached_.members = *std::move(c);
}

// The log decides which types and versions exist, so replicas with different programs agree.
// Without an `index`, the resources are at these versions already.
void log_applier::use_configuration(const raft::configuration& c, index_t index) {
  std::set<std::string, std::less<>> enabled;
  types_with_listeners_.clear();
  for (const std::string& type : planner_.registry().type_names()) {
    if (is_on(c, feature_of_type(type))) enabled.insert(type);
    if (planted(bug::format_1_has_all_types) && format_1::is_in_use(c)) enabled.insert(type);
    if (is_on(c, feature_of_listeners(type))) types_with_listeners_.insert(type);
    const resources::type_version in_force = version_in_force(c, type);
    if (planner_.use_version(type, in_force) && !index.is_none()) upgrade(type, in_force, index);
  }
  planner_.enable_only(std::move(enabled));
  rules_.use_version(version_in_force(c, resources::access::system_name), index);
  if (format_1::is_in_use(c)) return;
  tells_of_deletions_ = c.features.contains(feature_deletion_notices);
  protects_grants_ = c.features.contains(feature_protected_grants);
  snapshots_are_on_ = c.features.contains(feature_snapshots);
  tables_->sessions.use(resources::session_limits::from(c.limits));
}

void log_applier::upgrade(const std::string& type, resources::type_version to, index_t index) {
  if (planted(bug::resources_not_upgraded)) return;
  for (const auto& [name, number] : directory().names()) {
    if (directory().at(number).type == type)
      table_.add_task(number, {resources::task_kind::upgraded, index, {}, 0, {}, to});
  }
}

// Until its feature is on, some members may not know this command, so all treat it as unknown.
void log_applier::hold_back_listener(command_view& c) const {
  using resources::listener_command;
  if (listener_command::decode(c.operation.view()) && !types_with_listeners_.contains(c.type))
    c.operation = shared_bytes{std::string{listener_command::unknown}};
}

}  // namespace atomix::actors

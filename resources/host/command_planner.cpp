// SPDX-License-Identifier: Apache-2.0
#include "resources/host/command_planner.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

namespace atomix::resources {
namespace {

absl::Status unknown_type(call_target target) {
  return absl::InvalidArgumentError(
      "unknown resource type '" + std::string(target.type) + "': the servers do not have it");
}

absl::Status wrong_type(call_target target, const std::string& actual) {
  return absl::FailedPreconditionError(
      "inconsistent resource type: '" + std::string(target.name) + "' is a " + actual + ", not a "
      + std::string(target.type));
}

task_reply reply_with(const task& to, const absl::Status& status) {
  return {to.index, to.session, to.sequence, status.code(), std::string(status.message()), {}};
}

query_result failed_query(const absl::Status& status) {
  return {status.code(), std::string(status.message()), {}};
}

command_plan run_alone(
    machine_host& host, std::string_view name, const task& command, log_time now) {
  auto clock = std::make_shared<const std::vector<clock_mark>>(1, clock_mark{command.index, now});
  batch_results done = host.run({std::move(clock), {command}});
  ATOMIX_CHECK(done.replies.size() == 1, "a command has one reply");
  name_failures(done, name);
  return {std::move(done.replies.front()), 0, {}, nullptr, std::move(done.failures)};
}

}  // namespace

absl::Status command_planner::missing_name() {
  return absl::InvalidArgumentError("a resource needs a name");
}

bool command_planner::use_version(const std::string& type, type_version version) {
  type_version& in_force = versions_.try_emplace(type, newest_version).first->second;
  return std::exchange(in_force, version) != version;
}

std::unique_ptr<machine_host> command_planner::make(std::string_view type) const {
  const auto in_force = planted(bug::own_version_applied) ? versions_.end() : versions_.find(type);
  if (!enabled_ || enabled_->contains(type))
    return registry_.make(type, in_force == versions_.end() ? newest_version : in_force->second);
  if (registry_.knows(type)) sometimes(probe::type_held_back);
  return nullptr;
}

command_plan command_planner::plan(
    directory& names, call_target target, task command, log_time now) const {
  if (target.name.empty()) return {reply_with(command, missing_name())};
  std::optional<resource_number> number = names.find(target.name);
  std::unique_ptr<machine_host> created;
  if (!number) {
    created = make(target.type);
    if (created == nullptr) return {reply_with(command, unknown_type(target))};
    // A deletion or an undo creates no resource.
    if (command.operation.empty()) return {reply_with(command, absl::OkStatus())};
    if (created->undoes(command.operation.view())) {
      sometimes(probe::undo_without_resource);
      return run_alone(*created, target.name, command, now);
    }
    number = names.add(std::string(target.name), std::string(target.type));
  } else if (const std::string& type = names.at(*number).type; type != target.type) {
    return {reply_with(command, wrong_type(target, type))};
  } else if (command.operation.empty()) {
    sometimes(probe::resource_deleted);
    const task deletion{task_kind::deleted, command.index, {}, 0, {}};
    command_plan done{reply_with(command, absl::OkStatus()), *number, deletion};
    done.users = names.at(*number).users;
    names.remove(*number);
    return done;
  }
  names.note_use(*number, command.session);
  return {std::nullopt, *number, std::move(command), std::move(created)};
}

command_plan command_planner::refuse_deletion(call_target target, const task& command) {
  return {reply_with(
      command,
      absl::FailedPreconditionError(
          "'" + std::string(target.name)
          + "' is held, so deleting it could make two holders: stop the holder first, or use "
            "--force (in C++, force_destroy)"))};
}

std::variant<resource_number, query_result> command_planner::plan_query(
    const directory& names,
    call_target target,
    session_id session,
    log_time now,
    std::string_view operation) const {
  if (const auto number = names.find(target.name)) {
    const std::string& type = names.at(*number).type;
    if (type == target.type) return *number;
    if (!names.at(*number).is_provisional()) return failed_query(wrong_type(target, type));
  }
  const auto fresh = make(target.type);
  if (fresh == nullptr) return failed_query(unknown_type(target));
  query_result result = fresh->query(session, now, operation);
  name_failures(result, target.name);
  return result;
}

}  // namespace atomix::resources

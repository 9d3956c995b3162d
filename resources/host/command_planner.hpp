// SPDX-License-Identifier: Apache-2.0
/// \file Decides what a command does to the resources: create one, use one, delete one, or nothing.
/// Pure; used by replicas and by `local_replica`. Its replies are replicated state: a changed text
/// would make replicas of different versions disagree.
#pragma once

#include "resources/host/directory.hpp"
#include "resources/host/machine_registry.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace atomix::resources {

/// A reply, a task for a resource, or both (for a deletion).
struct command_plan {
  std::optional<task_reply> reply;
  resource_number resource = 0;  ///< runs `work`; 0: none
  task work = {};
  std::unique_ptr<machine_host> created = nullptr;  ///< the machine of `resource`, if that is new
  std::vector<machine_failure> failures = {};       ///< while `reply` was made
  std::vector<session_id> users = {};               ///< of a resource that is deleted
};

/// A call's resource, as the client names it.
struct call_target {
  std::string_view name;
  std::string_view type;
};

class command_planner {
 public:
  explicit command_planner(machine_registry registry) : registry_(std::move(registry)) {}

  /// From now on, other types count as unknown.
  void enable_only(std::set<std::string, std::less<>> types) { enabled_ = std::move(types); }
  /// New resources of this type begin at `version`. False: they did so before.
  bool use_version(const std::string& type, type_version version);
  [[nodiscard]] const machine_registry& registry() const { return registry_; }

  /// Records creation, use and deletion in `names`. An empty operation deletes the resource.
  [[nodiscard]] command_plan plan(
      directory& names, call_target target, task command, log_time now) const;
  /// The resource to ask, or the answer. A resource that does not exist answers like a new one.
  [[nodiscard]] std::variant<resource_number, query_result> plan_query(
      const directory& names,
      call_target target,
      session_id session,
      log_time now,
      std::string_view operation) const;

  [[nodiscard]] static absl::Status missing_name();
  /// A fresh resource at the version in force; null if the type is unknown.
  [[nodiscard]] std::unique_ptr<machine_host> make(std::string_view type) const;

 private:
  machine_registry registry_;
  std::optional<std::set<std::string, std::less<>>> enabled_;  // none: all
  std::map<std::string, type_version, std::less<>> versions_;  // not there: the newest
};

}  // namespace atomix::resources

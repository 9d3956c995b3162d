// SPDX-License-Identifier: Apache-2.0
/// \file Decides what a command does to the resources: create one, use one, delete one, or nothing.
/// Pure; used by replicas and by `local_replica`. Its replies are replicated state: a changed text
/// would make replicas of different versions disagree.
/// Internal: installed only because other headers need it.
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
  resource_number resource = 0;  ///< the resource that runs `work`; 0: none
  task work = {};
  std::unique_ptr<machine_host> created = nullptr;  ///< the machine of `resource`, if that is new
  std::vector<machine_failure> failures = {};       ///< exceptions thrown while `reply` was made
  std::vector<session_id> users = {};  ///< the sessions that used a resource that is being deleted
};

/// A call's resource, as the client names it.
struct call_target {
  std::string_view name;
  std::string_view type;
};

class command_planner {
 public:
  explicit command_planner(machine_registry registry) : registry_(std::move(registry)) {}

  /// Enables only these types. From now on, all others count as unknown.
  void enable_only(std::set<std::string, std::less<>> types) { enabled_ = std::move(types); }
  /// Makes new resources of this type begin at `version`. Returns false if they already did.
  bool use_version(const std::string& type, type_version version);
  [[nodiscard]] const machine_registry& registry() const { return registry_; }

  /// Records creation, use and deletion in `names`. An empty operation deletes the resource.
  [[nodiscard]] command_plan plan(
      directory& names, call_target target, task command, log_time now) const;
  /// The plan for a deletion that a holder of the resource prevents.
  [[nodiscard]] static command_plan refuse_deletion(call_target target, const task& command);
  /// Returns the resource that must run the query, or else the answer itself. A resource that does
  /// not exist answers like a new one.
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
  std::optional<std::set<std::string, std::less<>>> enabled_;  // the enabled types; none: all
  // By type; a missing type uses its newest version.
  std::map<std::string, type_version, std::less<>> versions_;
};

}  // namespace atomix::resources

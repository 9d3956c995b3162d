// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/experiment.hpp"

#include "sim/testing/calls/call_models.hpp"
#include "sim/testing/guest_role.hpp"
#include "sim/testing/role_conflicts.hpp"
#include "sim/testing/standard_library/standard_library.hpp"
#include "sim/world/plans/plan_file.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <set>
#include <utility>

namespace atomix::testing {
namespace {

// Node names are host names, and plans tell them from role names by their trailing number.
std::string mistake_in_name(const std::string& name) {
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
  };
  const auto is_letter = [](char c) {
    return absl::ascii_isalpha(static_cast<unsigned char>(c));
  };
  if (name.empty() || !std::ranges::all_of(name, is_allowed) || !is_letter(name.front())
      || absl::ascii_isdigit(static_cast<unsigned char>(name.back()))) {
    return "must begin with a letter, have only letters, digits, '-' and '_', and not end with a "
           "digit";
  }
  if (name == "n" || name == "c")
    return "gives names that replicas and clients have: choose another name";
  return {};
}

std::string mistake_in_own_names(const experiment::named_role& role, bool has_cluster) {
  if (role.how.names.size() != role.count) return "needs one name for each of its nodes";
  if (!guest::is_host_name(role.name)) return "must have only letters, digits, '.', '-' and '_'";
  for (const std::string& name : role.how.names) {
    if (!guest::is_host_name(name))
      return "names a node '" + visible(name) + "', which is no host name";
    if (has_cluster && name.size() == 2 && (name[0] == 'n' || name[0] == 'c'))
      return "gives names that replicas and clients have: choose other names";
  }
  return {};
}

std::string mistake_in_role(const experiment::named_role& role, bool has_cluster) {
  const std::string subject = "the role '" + visible(role.name) + "' ";
  const std::string of_names =
      role.how.names.empty() ? mistake_in_name(role.name) : mistake_in_own_names(role, has_cluster);
  if (!of_names.empty()) return subject + of_names;
  if (role.count == 0) return subject + "has no nodes";
  if (const guest_role* const guest = guest_in(role.main)) {
    const std::string wrong = guest->mistake(role.how);
    return wrong.empty() ? "" : subject + "cannot run: " + wrong;
  }
  return role.main ? "" : subject + "has no program";
}

std::string mistake_in_roles(const std::vector<experiment::named_role>& roles, bool has_cluster) {
  std::set<std::string> names;
  std::size_t count = 0;
  for (const experiment::named_role& role : roles) {
    if (std::string wrong = mistake_in_role(role, has_cluster); !wrong.empty()) return wrong;
    if (!names.insert(sim::spelled(role.name)).second)
      return "the role '" + role.name + "' is there twice";
    count += std::min(role.count, sim::user_nodes_max + 1);
  }
  if (count > sim::user_nodes_max) return "an experiment has at most 40 nodes";
  const std::optional<role_conflict> conflict = conflict_among(roles);
  return conflict ? "the role '" + conflict->role + "' cannot run: " + conflict->sentence : "";
}

}  // namespace

experiment& experiment::program(std::string name, body each_call) {
  programs_.push_back({std::move(name), nullptr, std::move(each_call)});
  return *this;
}

experiment& experiment::callbacks(std::string name, callback_body each_call) {
  programs_.push_back({std::move(name), std::move(each_call), nullptr});
  return *this;
}

experiment& experiment::process(std::string name, program_function main) {
  processes_.push_back({std::move(name), std::move(main), false});
  return *this;
}

experiment& experiment::process_with_replica(std::string name, program_function main) {
  processes_.push_back({std::move(name), std::move(main), true});
  return *this;
}

experiment& experiment::nodes(
    std::string role, std::size_t count, program_function main, const node_options& how) {
  if (const guest_role* const guest = guest_in(main)) guest->declare(*this);
  roles_.push_back({std::move(role), count, std::move(main), how});
  return *this;
}

experiment& experiment::without_cluster() {
  has_cluster_ = false;
  return *this;
}

experiment& experiment::step(fault_step planned) {
  steps_.push_back(std::move(planned));
  return *this;
}

experiment& experiment::sometimes(std::string claim) {
  sometimes_.push_back(std::move(claim));
  return *this;
}

experiment& experiment::describe_messages(std::function<std::string(std::string_view)> words) {
  message_words_ = std::move(words);
  return *this;
}

experiment& experiment::log_invariant(
    std::string claim, std::function<bool(const log_line&)> holds) {
  log_claims_.push_back({std::move(claim), std::move(holds)});
  return *this;
}

experiment& experiment::in_the_end(last_look look) {
  look_ = std::move(look);
  return *this;
}

experiment& experiment::linearizable(
    std::string object, std::string_view model, const std::optional<checker::value>& initial) {
  return linearizable(std::move(object), built_in_model{std::string(model), initial});
}

experiment& experiment::linearizable(std::string object, model_maker make) {
  models_[std::move(object)] = std::move(make);
  return *this;
}

experiment& experiment::consistent(
    std::string object,
    std::string_view model,
    std::string_view isolation,
    const std::optional<checker::value>& initial) {
  return linearizable(
      std::move(object),
      built_in_workload{checker::workload::make(model, isolation, initial), initial});
}

experiment& experiment::unchecked(std::string object) {
  unchecked_.push_back(std::move(object));
  return *this;
}

bool experiment::has_versions() const {
  return std::ranges::any_of(types_, [](const auto& each) { return each.second->version() > 0; });
}

std::string experiment::mistake() const {
  link_standard_library();  // every test calls this function
  const bool needs_cluster = !programs_.empty() || !processes_.empty() || look_ || !types_.empty();
  if (!has_cluster_ && needs_cluster) {
    return "without a cluster an experiment has only nodes: no program, process, machine or "
           "in_the_end. For a check at the end, add nodes with after_faults";
  }
  if (programs_.empty() && processes_.empty() && roles_.empty())
    return "an experiment needs a program that makes calls, or nodes";
  if (std::ranges::any_of(processes_, guest_in, &named_process::main))
    return "a command is for nodes, not for a process";
  if (std::string wrong = mistake_in_roles(roles_, has_cluster_); !wrong.empty()) return wrong;
  for (const auto& [object, make] : models_) {
    if (const absl::Status known = check_declaration(make); !known.ok())
      return "the model of '" + visible(object) + "': " + std::string{known.message()};
  }
  for (const auto& [name, plain] : specifications_) {
    const std::string subject = "the specification of '" + name + "' ";
    if (!types_.contains(name)) return subject + "has no machine: add one with that type_name";
    if (types_.at(name)->operations() != plain.operations)
      return subject + "must list the same commands and queries as its machine, in the same order";
  }
  for (const auto& [id, type] : classes_) {
    const std::string name{type->name()};
    const bool is_older = older_types_.contains(name) && older_types_.at(name) == type;
    if (type->has_claims() && !is_older && types_.at(name) != type)
      return "an invariant of the type '" + name + "' is about a class that no replica runs";
  }
  return {};
}

told_operation experiment::tell(
    const std::string& type, bool is_query, std::string_view operation) const {
  const auto known = types_.find(type);
  return known == types_.end() ? told_operation{} : known->second->tell(is_query, operation);
}

}  // namespace atomix::testing

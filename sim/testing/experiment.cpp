// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/experiment.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::testing {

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
  const auto made = checker::make_model(model, initial);
  ATOMIX_CHECK(made.ok(), std::string(made.status().message()));
  return linearizable(std::move(object), [name = std::string(model), initial] {
    return *checker::make_model(name, initial);
  });
}

experiment& experiment::linearizable(std::string object, model_maker make) {
  models_[std::move(object)] = std::move(make);
  return *this;
}

resources::machine_registry experiment::machines(const claim_listener& broken) const {
  resources::machine_registry all = resources::builtin_machines();
  for (const auto& [name, type] : types_)
    type->add_to(all, broken);
  return all;
}

resources::machine_registry experiment::older_machines(const claim_listener& broken) const {
  resources::machine_registry all = machines(broken);
  for (const auto& [name, type] : older_types_)
    type->add_to(all, broken);
  return all;
}

bool experiment::has_versions() const {
  return std::ranges::any_of(types_, [](const auto& each) { return each.second->version() > 0; });
}

std::string experiment::mistake() const {
  if (programs_.empty() && processes_.empty())
    return "an experiment needs a program that makes calls";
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

// SPDX-License-Identifier: Apache-2.0
/// \file Which model checks an object, and which calls it takes.
#pragma once

#include "sim/checker/models/model.hpp"
#include "sim/checker/workload.hpp"
#include "sim/testing/experiment.hpp"

#include <absl/status/status.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::testing {

/// The `experiment::model_maker` of a model of sim/checker. Histories name such a model.
struct built_in_model {
  std::string name;
  std::optional<checker::value> initial;

  [[nodiscard]] std::unique_ptr<checker::model> operator()() const {
    return *checker::make_model(name, initial);
  }
};

/// What `experiment::consistent` declares. It has no sequential specification to make.
struct built_in_workload {
  absl::StatusOr<checker::workload> model;
  std::optional<checker::value> initial;

  [[nodiscard]] std::unique_ptr<checker::model> operator()() const { return nullptr; }
};

/// Errors: invalid_argument – a built-in model does not exist, or cannot have its options.
[[nodiscard]] absl::Status check_declaration(const experiment::model_maker& maker);

/// The models of an experiment, by object or pattern.
using declared_models = std::map<std::string, experiment::model_maker>;
using declared_model = declared_models::value_type;

/// Returns the model for exactly this name, or else for the longest pattern that matches it; or
/// null.
[[nodiscard]] const declared_model* model_for(
    const declared_models& models, const std::string& object);

/// Whether one of the names or patterns stands for `object`.
[[nodiscard]] bool is_among(const std::vector<std::string>& names, const std::string& object);

/// Returns the pattern of `object` if its model judges all that match it together; else `object`.
[[nodiscard]] std::string scope_of(const declared_models& models, const std::string& object);

/// Errors: invalid_argument, with what the model expects, if `op` is none of its operations or has
/// an argument or a result of the wrong shape.
[[nodiscard]] absl::Status check_shape(const checker::model& model, const checker::operation& op);

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
/// \file Which model checks an object, and which calls it takes.
#pragma once

#include "sim/checker/models/model.hpp"
#include "sim/testing/experiment.hpp"

#include <absl/status/status.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::testing {

/// The `experiment::model_maker` of a model of sim/checker. Histories name such a model.
struct built_in_model {
  std::string name;
  std::optional<checker::value> initial;

  [[nodiscard]] std::unique_ptr<checker::model> operator()() const {
    return *checker::make_model(name, initial);
  }
};

/// The models of an experiment, by object or pattern.
using declared_models = std::map<std::string, experiment::model_maker>;
using declared_model = declared_models::value_type;

/// Returns the model for exactly this name, or else for the longest pattern that matches it; or
/// null.
[[nodiscard]] const declared_model* model_for(
    const declared_models& models, const std::string& object);

/// Errors: invalid_argument, with what the model expects, if `op` is none of its operations or has
/// an argument or a result of the wrong shape. `maker` has made `model`.
[[nodiscard]] absl::Status check_shape(
    const experiment::model_maker& maker,
    const checker::model& model,
    const checker::operation& op);

}  // namespace atomix::testing

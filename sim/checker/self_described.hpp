// SPDX-License-Identifier: Apache-2.0
/// \file Histories in which each operation says by which model it is to be checked (`:model :map`),
/// as those of the simulator do: different objects in one file.
#pragma once

#include "sim/checker/history/history.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

struct modelled_part {
  std::string model;
  history operations;
  std::vector<std::size_t> numbers;   ///< of the operations, in the whole history
  std::optional<value> initial = {};  ///< what each of its objects holds at first
};

/// Splits the history by model and initial value, in the order of first operations. Operations that
/// name no model are in no part. A `model` that is not empty takes the place of all names.
[[nodiscard]] std::vector<modelled_part> split_by_model(
    const history& h, const std::string& model = {});

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Scenario files of format 1, which versions up to 0.13.0 wrote.
#pragma once

#include <nlohmann/json.hpp>

#include <string>
#include <vector>

namespace atomix::sim {

/// Rewrites `file` in format 2, if it has format 1. `programs` are those of the system under test.
/// A wrong value stays as it is, so that the reader refuses it.
void convert_format_1(nlohmann::json& file, const std::vector<std::string>& programs);

}  // namespace atomix::sim

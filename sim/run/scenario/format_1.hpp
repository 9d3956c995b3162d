// SPDX-License-Identifier: Apache-2.0
/// \file Scenario files of format 1, which versions up to 0.13.0 wrote.
#pragma once

#include "sim/run/scenario/system_settings.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <vector>

namespace atomix::sim {

/// Rewrites `file` in format 2, if it has format 1. The other arguments are those of the system
/// under test. A wrong value stays as it is, so that the reader refuses it.
void convert_format_1(
    nlohmann::json& file, const system_settings& of, const std::vector<std::string>& programs);

// For `system_settings::convert_format_1`.
/// Replaces the value of `field` by the name at that position, if there is one.
void replace_number_by_name(
    nlohmann::json& file, const char* field, const std::vector<std::string>& names);
/// Replaces the value of `field` in each element of the list.
void rename_in(
    nlohmann::json& file,
    const char* list,
    const char* field,
    const nlohmann::json& from,
    const nlohmann::json& to);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file The table of one role of a system.
#pragma once

#include "sim/guest/settings/role_settings.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/testing/system_files/table_reader.hpp"

#include <string>

namespace atomix::guest {

/// `role` has the settings that all roles share. Throws `wrong_setting`.
[[nodiscard]] testing::experiment::named_role read_role(
    const std::string& name, const toml::node& table, role_settings role);
/// Refuses the key of the role with which `sentence` begins, or else the whole role.
[[noreturn]] void refuse_option(const toml::node& role, const std::string& sentence);

}  // namespace atomix::guest

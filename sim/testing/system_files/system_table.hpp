// SPDX-License-Identifier: Apache-2.0
/// \file The table of a whole system. It comes from a system file, or is made from a Compose file.
#pragma once

#include "sim/testing/system_files/system_file.hpp"
#include "sim/testing/system_files/table_reader.hpp"

#include <functional>
#include <string>

namespace atomix::guest {

/// Says where the user has written a part of the table, such as "line 3".
using place_namer = std::function<std::string(const toml::node&)>;

/// `path` is that of the user's file. Errors: invalid_argument, with the path and the place.
[[nodiscard]] absl::StatusOr<system_file> read_system_table(
    const toml::table& table,
    const std::string& path,
    const debugging& debug,
    const place_namer& place_of);

}  // namespace atomix::guest

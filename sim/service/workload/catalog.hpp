// SPDX-License-Identifier: Apache-2.0
/// \file The programs with which we test our own resource types.
#pragma once

#include "sim/service/workload/client_programs.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

struct catalog_programs {
  /// One for each type, one for all of them, and then the added ones.
  std::vector<std::string> programs;
  std::size_t added = 0;  ///< number of trailing `programs` that only some runs have
};

[[nodiscard]] const catalog_programs& catalog();
/// Creates the programs of one run.
[[nodiscard]] std::unique_ptr<client_programs> begin_catalog(findings& found);

using program_maker = std::function<std::unique_ptr<program>(program_parts, client_holdings&)>;
/// Adds a program for code above the simulator. Some runs have it beside their other programs, and
/// all other runs stay as they are. Requires: no run has begun.
void add_to_catalog(const std::string& name, program_maker make);

}  // namespace atomix::sim

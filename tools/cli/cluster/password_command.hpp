// SPDX-License-Identifier: Apache-2.0
/// \file `atomix access password set|remove|list`
#pragma once

#include <CLI/CLI.hpp>

namespace atomix::tools {

void add_password_command(CLI::App& access, int& exit_code);

}  // namespace atomix::tools

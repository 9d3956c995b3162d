// SPDX-License-Identifier: Apache-2.0
/// \file The commands of the program: `lock_command` is in lock_command.cpp. Each adds itself with
/// its options; when it was called, `exit_code` holds what the process returns.
#pragma once

#include "resources/resource_types.hpp"

#include <CLI/CLI.hpp>

namespace atomix::tools {

#define ATOMIX_DECLARE_COMMAND(noun)            \
  namespace noun##_command {                    \
    void add_to(CLI::App& app, int& exit_code); \
  }
ATOMIX_DECLARE_COMMAND(server)
ATOMIX_DECLARE_COMMAND(resource)
ATOMIX_DECLARE_COMMAND(status)
ATOMIX_DECLARE_COMMAND(top)
ATOMIX_DECLARE_COMMAND(access)
ATOMIX_DECLARE_COMMAND(leader)
ATOMIX_DECLARE_COMMAND(member)
ATOMIX_DECLARE_COMMAND(log)
ATOMIX_DECLARE_COMMAND(snapshot)
ATOMIX_DECLARE_COMMAND(recover)
ATOMIX_DECLARE_COMMAND(bench)
ATOMIX_FOR_EACH_RESOURCE_TYPE(ATOMIX_DECLARE_COMMAND)
#undef ATOMIX_DECLARE_COMMAND

}  // namespace atomix::tools

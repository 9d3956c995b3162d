// SPDX-License-Identifier: Apache-2.0
/// \file The commands of the program: `lock_command` is in lock_command.cpp. Each adds itself with
/// its options; when it was called, `exit_code` holds what the process returns.
#pragma once

#include "resources/resource_types.hpp"

namespace CLI {
class App;
}  // namespace CLI

namespace atomix::tools {

/// `X(noun)` for each command after `server`, in the order of `atomix --help`.
// clang-format off
#define ATOMIX_FOR_EACH_COMMAND(X)                             \
  X(cert) X(init) X(status) X(top) X(access)                   \
  X(leader) X(member) X(balance) X(upgrade) X(quota)           \
  X(session)                                                   \
  ATOMIX_FOR_EACH_RESOURCE_TYPE(X)                             \
  X(resource) X(snapshot) X(recover) X(log) X(bench)
// clang-format on

#define ATOMIX_DECLARE_COMMAND(noun)             \
  namespace noun##_command {                     \
    void add_to(CLI::App & app, int& exit_code); \
  }
ATOMIX_FOR_EACH_COMMAND(ATOMIX_DECLARE_COMMAND)
#undef ATOMIX_DECLARE_COMMAND

}  // namespace atomix::tools

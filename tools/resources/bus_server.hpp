// SPDX-License-Identifier: Apache-2.0
/// \file `atomix bus serve NAME TOPIC -- COMMAND`: runs the command for each message.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/call.hpp"

namespace atomix::tools {

struct bus_server_arguments : call_arguments {
  std::string topic;
  std::string listen = "127.0.0.1:0";
  std::vector<std::string> command;
};

/// One command at a time, until a signal comes. Call it before the process has threads.
[[nodiscard]] int serve_bus(const bus_server_arguments& a);

}  // namespace atomix::tools

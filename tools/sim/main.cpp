// SPDX-License-Identifier: Apache-2.0
// The program `atomix-simulator`: `sim --system` and `check`, without the service.
#include <optional>

#include "tools/sim/commands.hpp"
#include "tools/sim/sim_text.hpp"

// An exception here (out of memory, for example) ends the process, and the runtime prints it.
int main(int argc, char** argv) {
  namespace tools = atomix::tools;
  // Its package also installs it as `atomix`, but a build of it alone has no such program.
  if (argc > 0) tools::program_name() = argv[0];
  return tools::run_command(argc, argv, [](CLI::App& app, int& exit_code) {
    tools::add_sim_command(app, exit_code, std::nullopt);
    tools::add_check_command(app, exit_code);
  });
}

// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/simulator.hpp"

#include "command_line/verdict_codes.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <string>
#include <string_view>
#include <system_error>

namespace atomix::tools {
namespace {

struct simulator_command {
  std::string_view name;
  const char* description;
};
constexpr std::array<simulator_command, 3> simulator_commands{{
    {"sim", "Run simulated clusters with faults from a seed and check what their clients see"},
    {"check", "Check histories for linearizability: of Jepsen, of the simulator or of any program"},
    {"torture", "Run real servers on this machine under faults and check what their clients see"},
}};

}  // namespace

void list_simulator_commands(CLI::App& app) {
  for (const simulator_command& c : simulator_commands)
    app.add_subcommand(std::string(c.name), c.description);
}

bool is_for_simulator(int argc, char** argv) {
  if (argc < 2) return false;
  const std::string_view first{argv[1]};
  return std::any_of(
      simulator_commands.begin(), simulator_commands.end(), [&](const simulator_command& c) {
        return c.name == first;
      });
}

int become_simulator(char** argv) {
  std::error_code failed;
  const auto self = std::filesystem::read_symlink("/proc/self/exe", failed);
  const std::string simulator = (self.parent_path() / "atomix-sim").string();
  execv(simulator.c_str(), argv);
  std::cerr << "atomix " << argv[1] << ": cannot run " << simulator << ": " << std::strerror(errno)
            << ". It belongs in the folder of this program: link to atomix instead of copying it, "
               "or build the target atomix-sim.\n";
  return exit_internal_error;
}

}  // namespace atomix::tools

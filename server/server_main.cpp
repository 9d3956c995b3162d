// SPDX-License-Identifier: Apache-2.0
#include "server/server_main.hpp"

#include "command_line/output.hpp"
#include "command_line/program.hpp"
#include "command_line/strict_arguments.hpp"
#include "server/server_command.hpp"

#include <CLI/CLI.hpp>

#include <string>
#include <string_view>
#include <utility>

namespace atomix {

int server_main(int argc, char** argv, resources::machine_registry machines) {
  prepare_process();
  const bool has_verb = argc > 1 && std::string_view{argv[1]} == "server";
  CLI::App app{server::command_description, std::string{argv[0]} + (has_verb ? " server" : "")};
  set_layout(app);
  int exit_code = exit_ok;
  server::define_command(app, std::move(machines), exit_code);
  read_numbers_strictly(app);
  // CLI11 skips the first word.
  const int skipped = has_verb ? 1 : 0;
  return parse_and_run(app, argc - skipped, argv + skipped, exit_code);
}

}  // namespace atomix

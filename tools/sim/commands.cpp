// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/commands.hpp"

#include "actors/base/version.hpp"
#include "command_line/output.hpp"
#include "command_line/strict_arguments.hpp"
#include "command_line/verdict_codes.hpp"

#include <CLI/CLI.hpp>

#include <string>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {

int run_command(int argc, char** argv, const std::function<void(CLI::App&, int&)>& add_commands) {
  CLI::App app{
      "The simulator of Atomix: systems in virtual time, and a checker of histories.",
      program_name()};
  app.set_version_flag("--version", std::string("atomix ") + version);
  app.require_subcommand(1);
  app.get_formatter()->column_width(36);
  int exit_code = exit_internal_error;
  add_commands(app, exit_code);
  read_numbers_strictly(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    exit_code = app.exit(error) == 0 ? 0 : exit_bad_arguments;
  }
  return check_output(exit_code, exit_internal_error);
}

}  // namespace atomix::tools

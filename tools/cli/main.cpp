// SPDX-License-Identifier: Apache-2.0
// The program `atomix`: servers, clients and tools in one.
#include "actors/base/version.hpp"
#include "command_line/output.hpp"
#include "command_line/program.hpp"
#include "command_line/strict_arguments.hpp"
#include "server/server_command.hpp"
#include "server/server_main.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "tools/cli/commands.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/cli/simulator.hpp"

namespace atomix::tools {
namespace {

// CLI11 reads the environment for all verbs. Where two share their arguments, the variable of one
// would replace the flag that the other was given.
void read_environment_only_for_chosen_verb(CLI::App& app) {
  std::vector<CLI::App*> pending = app.get_subcommands({});
  while (!pending.empty()) {
    CLI::App* const verb = pending.back();
    pending.pop_back();
    std::ranges::copy(verb->get_subcommands({}), std::back_inserter(pending));
    if (verb->get_name().empty()) continue;  // a group of options
    std::vector<std::pair<CLI::Option*, std::string>> variables;
    for (CLI::Option* const option : verb->get_options()) {
      if (option->get_envname().empty()) continue;
      variables.emplace_back(option, option->get_envname());
      option->envname("");
    }
    verb->preparse_callback([variables](std::size_t) {
      for (const auto& [option, name] : variables)
        option->envname(name);
    });
  }
}

int run_program(int argc, char** argv) {
  CLI::App app{
      "Atomix: locks, elections, groups, maps, queues, messages and other resources that survive\n"
      "the failure of servers. Each type of resource is one of the commands below.\n"
      "Exit codes: 0 ok, 1 failed, 2 usage. Commands that can answer \"no\" say it with 1, and "
      "with 3\n"
      "that the call failed. Others where the command says so."};
  app.set_version_flag("--version", std::string("atomix ") + version);
  app.require_subcommand(1);
  set_layout(app);
  app.add_subcommand("server", server::command_description);  // for the help: see `main`
  int exit_code = exit_ok;
#define ATOMIX_ADD_COMMAND(noun) noun##_command::add_to(app, exit_code);
  ATOMIX_FOR_EACH_COMMAND(ATOMIX_ADD_COMMAND)
#undef ATOMIX_ADD_COMMAND
  list_simulator_commands(app);
  read_numbers_strictly(app);
  read_environment_only_for_chosen_verb(app);
  if (const auto unknown = find_unknown_command(app, argc, argv)) {
    say(*unknown);
    return exit_usage;
  }
  const std::vector<std::string> words = protect_command(app, argc, argv);
  std::vector<const char*> given(words.size());
  std::ranges::transform(words, given.begin(), [](const std::string& w) { return w.c_str(); });
  const auto count = static_cast<int>(given.size());
  if (const auto stray = find_stray_duration(app, count, given.data())) {
    say(stray->sentence);
    if (stray->has_unit) return exit_usage;
  }
  return parse_and_run(app, count, given.data(), exit_code);
}

}  // namespace
}  // namespace atomix::tools

// An exception (out of memory, for example) ends the process, and the runtime prints it.
int main(int argc, char** argv) {
  if (argc > 1 && std::string_view{argv[1]} == "server")
    return atomix::server_main(argc, argv, atomix::resources::builtin_machines());
  atomix::prepare_process();
  if (atomix::tools::is_for_simulator(argc, argv)) return atomix::tools::become_simulator(argv);
  return atomix::tools::run_program(argc, argv);
}

// SPDX-License-Identifier: Apache-2.0
// The program `atomix`: servers, clients and tools in one.
#include "actors/base/version.hpp"
#include "command_line/output.hpp"
#include "command_line/strict_arguments.hpp"

#include "raft/base/visible_text.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <iterator>
#include <utility>

#include "tools/cli/commands.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/cli/simulator.hpp"

namespace atomix::tools {
namespace {

// If a standard file is closed, the next file that is opened gets its number and receives the
// output. This opens /dev/null read-only in its place, so that printing fails.
void occupy_standard_files() {
  int file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  while (file >= 0 && file <= STDERR_FILENO)
    file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (file >= 0) ::close(file);
}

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
  app.get_formatter()->column_width(36);
  app.failure_message([](const CLI::App* /*app*/, const CLI::Error& error) {
    return visible(error.what()) + "\nRun with --help for more information.\n";
  });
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
  try {
    app.parse(count, given.data());
  } catch (const CLI::ParseError& error) {
    exit_code = app.exit(error) == 0 ? static_cast<int>(exit_ok) : static_cast<int>(exit_usage);
    const auto hint =
        exit_code == exit_ok ? std::nullopt : explain_dashes(app, count, given.data());
    if (hint) say(*hint);
  }
  return check_output(exit_code);
}

}  // namespace
}  // namespace atomix::tools

// An exception (out of memory, for example) ends the process, and the runtime prints it.
int main(int argc, char** argv) {
  // Writing to a closed pipe or connection must be an error to handle, and not end the process.
  std::signal(SIGPIPE, SIG_IGN);
  atomix::tools::occupy_standard_files();
  if (atomix::tools::is_for_simulator(argc, argv)) return atomix::tools::become_simulator(argv);
  return atomix::tools::run_program(argc, argv);
}

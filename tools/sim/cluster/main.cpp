// SPDX-License-Identifier: Apache-2.0
// The program `atomix-sim`: what `atomix sim`, `atomix check` and `atomix torture` run.
#include "server/server_command.hpp"
#include "sim/service/etcd/list_program.hpp"
#include "sim/service/etcd/port_program.hpp"
#include "sim/service/run/bug_zoo.hpp"

#include "instrumentation/planted.hpp"

#include <CLI/CLI.hpp>

#include <string>

#include "tools/sim/cluster/cluster_command.hpp"
#include "tools/sim/commands.hpp"

namespace {

// A real server of the simulator's build, so that `atomix torture` can show that it finds bugs.
void add_server_with_bugs(CLI::App& app, int& exit_code) {
  CLI::App* const server = app.add_subcommand("server", atomix::server::command_description);
  atomix::server::define_command(*server, atomix::resources::builtin_machines(), exit_code);
  const auto plant = [](const std::string& name) {
    const auto* const found = atomix::sim::find_bug(name);
    if (found == nullptr) throw CLI::ValidationError("--bug", "'" + name + "' cannot be planted");
    atomix::plant(found->planted);
  };
  server->add_option_function<std::string>("--bug", plant, "Plant this bug")->trigger_on_parse();
  server->group("");  // for tests
}

void add_commands(CLI::App& app, int& exit_code) {
  atomix::simulated_etcd::add_port_program();
  atomix::simulated_etcd::add_list_program();
  atomix::tools::add_sim_command(app, exit_code, atomix::tools::our_cluster());
  atomix::tools::add_check_command(app, exit_code);
  atomix::tools::add_torture_command(app, exit_code);
  add_server_with_bugs(app, exit_code);
}

}  // namespace

// An exception here (out of memory, for example) ends the process, and the runtime prints it.
int main(int argc, char** argv) {
  return atomix::tools::run_command(argc, argv, add_commands);
}

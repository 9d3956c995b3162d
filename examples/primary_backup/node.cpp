// SPDX-License-Identifier: Apache-2.0
// One node of the protocol as a real process.
#include <atomix/run.hpp>

#include <iostream>
#include <map>

#include "protocol.hpp"

int main(int argc, char** argv) {
  const std::map<std::string, atomix::program_function> programs{
      {"primary", primary}, {"backup", backup}, {"user", user}};
  if (argc != 4 || !programs.contains(argv[1])) {
    std::cerr << "Usage: node primary|backup|user PRIMARY_ADDRESS BACKUP_ADDRESS\n";
    return 2;
  }
  atomix::run_options options;
  options.without_cluster = true;
  options.name = argv[1];
  options.hosts = {{"primary", "primary", argv[2]}, {"backup", "backup", argv[3]}};
  options.directory = "data/" + options.name;
  if (options.name == "user") options.history = "history.edn";

  const absl::Status result = atomix::run(options, programs.at(options.name));
  if (!result.ok()) std::cerr << result << "\n";
  return result.ok() ? 0 : 1;
}

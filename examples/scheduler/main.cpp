// SPDX-License-Identifier: Apache-2.0
// One process of the scheduler, with its replica. Start three:
//
//   scheduler a data/a a=127.0.0.1:7001 b=127.0.0.1:7002 c=127.0.0.1:7003
#include <atomix/run.hpp>

#include <iostream>

#include "scheduler.hpp"

int main(int argc, char** argv) {
  if (argc < 4) {
    std::cerr << "Usage: scheduler NAME DIRECTORY NAME=HOST:PORT...\n";
    return 2;
  }
  const std::string directory = argv[2];
  atomix::replica_options member;
  member.name = argv[1];
  member.directory = directory + "/replica";
  member.members.assign(argv + 3, argv + argc);

  const absl::Status result =
      atomix::run(member, {.directory = directory + "/files"}, scheduler::program());
  if (!result.ok()) std::cerr << result << "\n";
  return result.ok() ? 0 : 1;
}

// SPDX-License-Identifier: Apache-2.0
// An application server with a replica inside. It stores each line of its input in a set.
//
//   embedded_replica n1.toml
//
// The file has the options of `atomix server`, such as id, cluster, data and quorum-hint.
#include <atomix/replica.hpp>
#include <atomix/set.hpp>

#include <iostream>
#include <string>

namespace {

int fail(const absl::Status& why) {
  std::cerr << why.message() << "\n";
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: embedded_replica CONFIGURATION_FILE\n";
    return 2;
  }
  const auto options = atomix::read_replica_options(argv[1]);
  if (!options.ok()) return fail(options.status());
  absl::StatusOr<atomix::replica> replica = atomix::replica::start(*options);
  if (!replica.ok()) return fail(replica.status());
  const auto orders = replica->get<atomix::set<std::string>>("orders");

  for (std::string line; std::getline(std::cin, line);) {
    const auto added = orders.add(line).get();
    if (!added.ok()) return fail(added.status());
    const auto size = orders.size(atomix::consistency::sequential).get();  // from its own state
    if (!size.ok()) return fail(size.status());
    std::cout << "Stored " << line << " among " << *size << std::endl;
  }
  return 0;
}

// SPDX-License-Identifier: Apache-2.0
// `atomix log verify DIR`
#include "raft/storage/files/posix_file_system.hpp"
#include "raft/storage/log.hpp"

#include <iostream>
#include <memory>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::log_command {

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "log", "The log of a member, in its data directory");
  CLI::App* verify = noun.add_subcommand(
      "verify",
      "Read a whole data directory and check it; changes nothing. Exit code 1 if damaged,\n"
      "3 if it cannot be read");
  const auto directory = std::make_shared<std::string>();
  verify->add_option("DIR", *directory, "Data directory of a member that is not running")
      ->required()
      ->check(must_be::not_empty());
  verify->callback([directory, &exit_code] {
    const auto files = raft::posix_file_system(raft::file_access::read);
    const absl::StatusOr<std::string> found = raft::verify_log(*files, *directory);
    if (found.ok()) {
      std::cout << *found << (found->ends_with('\n') ? "" : "\n");
      exit_code = check_output(exit_ok, exit_no_answer);
      return;
    }
    fail(found.status());
    exit_code = absl::IsDataLoss(found.status()) ? exit_no : exit_no_answer;
  });
}

}  // namespace atomix::tools::log_command

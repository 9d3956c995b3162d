// SPDX-License-Identifier: Apache-2.0
/// \file Starts the members of a local cluster as `atomix server`.
#pragma once

#include "actors/launch/process_launcher.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "tools/cli/os/child_process.hpp"

namespace atomix::tools {

class server_launcher final : public launch::process_launcher {
 public:
  /// Returns the last flags of one server.
  using flag_source = std::function<std::vector<std::string>(const launch::local_process&)>;

  /// `command` runs a server; `flags` follow the arguments that make it a member.
  server_launcher(
      std::vector<std::string> command, std::vector<std::string> flags, flag_source more = nullptr)
      : command_(std::move(command)), flags_(std::move(flags)), more_(std::move(more)) {}

  [[nodiscard]] absl::StatusOr<pid_t> start(const launch::local_process& p) override {
    child_setup setup;
    setup.command = command_;
    setup.command.insert(
        setup.command.end(),
        {"--id", p.name, "--cluster", p.members, "--listen", p.listen, "--data", p.data()});
    setup.command.insert(setup.command.end(), flags_.begin(), flags_.end());
    if (more_) std::ranges::copy(more_(p), std::back_inserter(setup.command));
    setup.output = p.output();
    // Ctrl-C must reach only this process, which then stops the servers.
    setup.own_group = true;
    // If a server inherited a socket of this process, the peer would never see it close.
    setup.keeps_no_files = true;
    return start_child(setup);
  }

 private:
  std::vector<std::string> command_;
  std::vector<std::string> flags_;
  flag_source more_;
};

}  // namespace atomix::tools

// SPDX-License-Identifier: Apache-2.0
/// \file All that is known of a role with a command, once it has been checked.
#pragma once

#include "sim/guest/base/pattern.hpp"
#include "sim/guest/settings/command_options.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

/// What the user of the simulator has asked for. It changes no run.
struct debugging {
  bool shows_calls = false;
  std::optional<std::chrono::milliseconds> cores_at = {};
  std::vector<std::string> outputs =
      {};  ///< paths that the simulator writes, and guests must not see
};

struct role_settings {
  struct tag {
    std::string name;
    pattern on;
    pattern off;
  };

  std::string command;
  testing::command_options options;  ///< with absolute paths
  debugging debug;
  pattern ready = {};
  pattern never = {};
  std::vector<tag> tags = {};
};

/// Errors: invalid_argument. The message begins with the name of the option, and a colon.
[[nodiscard]] absl::StatusOr<role_settings> check_settings(role_settings given);

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file All that is known of a role with a command, once it has been checked.
#pragma once

#include "sim/guest/base/pattern.hpp"
#include "sim/guest/settings/command_options.hpp"

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// What the user of the simulator has asked for. It changes no run.
struct debugging {
  bool shows_calls = false;
  std::optional<std::chrono::milliseconds> cores_at = {};
  std::vector<std::string> outputs =
      {};  ///< paths that the simulator writes, and guests must not see
};

/// An option that limits how long a guest may take for something.
struct time_limit {
  const char* key;
  std::chrono::milliseconds testing::command_options::* value;
};
inline constexpr time_limit start_limit{"start_timeout", &testing::command_options::start_timeout};
inline constexpr time_limit setup_limit{"setup_timeout", &testing::command_options::setup_timeout};
inline constexpr time_limit recovery_limit{
    "recovery_timeout", &testing::command_options::recovery_timeout};
inline constexpr time_limit action_limit{
    "action_timeout", &testing::command_options::action_timeout};
inline constexpr time_limit check_limit{"check_timeout", &testing::command_options::check_timeout};
inline constexpr time_limit stop_limit{"stop_timeout", &testing::command_options::stop_timeout};
inline constexpr std::array time_limits{
    start_limit, setup_limit, recovery_limit, action_limit, check_limit, stop_limit};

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
  std::string working_directory = {};  ///< that of its image; empty: `options.folder`
  bool has_shell = true;               ///< a root may lack /bin/sh
};

/// Returns an invalid_argument whose message begins with the name of the option, and a colon.
[[nodiscard]] absl::Status wrong_option(const char* name, std::string_view what);
/// Errors: a `wrong_option`.
[[nodiscard]] absl::StatusOr<role_settings> check_settings(role_settings given);

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file All that is known of a role with a command, once it has been checked.
#pragma once

#include "sim/guest/base/credentials.hpp"
#include "sim/guest/base/pattern.hpp"
#include "sim/guest/settings/command_options.hpp"

#include <array>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <functional>
#include <memory>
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
inline constexpr time_limit test_limit{"test_timeout", &testing::command_options::test_timeout};
inline constexpr std::array time_limits{
    start_limit, setup_limit, recovery_limit, action_limit, check_limit, stop_limit, test_limit};

/// When a command starts again after it has exited by itself.
struct restart_policy {
  bool after_success = true;
  std::size_t failures_max = SIZE_MAX;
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
  std::string working_directory = {};               ///< that of its image; empty: `options.folder`
  bool has_shell = true;                            ///< a root may lack /bin/sh
  std::shared_ptr<const rights_table> rights = {};  ///< of its image; may be null
  credentials user = {};
  std::string home = "/tmp";
  bool has_users_of_root = false;  ///< the role names a user, and its root has /etc/passwd
  restart_policy restart = {};
  int stop_signal = SIGTERM;
  std::vector<std::string> test_commands = {};  ///< as guests see them
  /// Whether a failure of this assertion in this role is excused; may be empty.
  std::function<bool(const std::string& claim, const std::string& role)> is_known = {};
};

[[nodiscard]] bool is_host_name(std::string_view name);
/// Returns an invalid_argument whose message begins with the name of the option, and a colon.
[[nodiscard]] absl::Status wrong_option(const char* name, std::string_view what);
/// Errors: a `wrong_option`.
[[nodiscard]] absl::StatusOr<role_settings> check_settings(role_settings given);

}  // namespace atomix::guest

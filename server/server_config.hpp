// SPDX-License-Identifier: Apache-2.0
/// \file The options of `atomix server`, and the file that may hold them.
#pragma once

#include "server/server_run.hpp"

#include <CLI/CLI.hpp>
#include <absl/status/status.h>

#include <map>
#include <string>

namespace atomix::server {

struct server_arguments : server_settings {
  std::string members;  ///< "n1=HOST:PORT,..."
  std::string join;     ///< "HOST:PORT,..."
  bool no_sync = false;
  std::string config;  ///< name of the file; empty: none
  bool print_config = false;
  std::map<std::string, std::string> from_file;  ///< option -> file
};

/// Returns the option's long name, without dashes.
[[nodiscard]] std::string bare_name(const CLI::Option& option);
/// Whether `option` configures the member, unlike --help and similar options.
[[nodiscard]] bool is_setting(const CLI::Option& option);

/// Adds the options, each with its variable of the environment. `a` outlives `command`.
void add_server_options(CLI::App& command, server_arguments& a);

/// Applies those options of `text`, the content of the file `a.config`, that no flag or environment
/// variable has set.
/// Errors: invalid_argument – no such option, one that is repeated, a value that it does not take,
///         or no TOML or INI.
[[nodiscard]] absl::Status apply_config(
    CLI::App& command, server_arguments& a, const std::string& text);

}  // namespace atomix::server

// SPDX-License-Identifier: Apache-2.0
#include "server/server_command.hpp"

#include "actors/config/config_file.hpp"
#include "actors/config/quantities.hpp"
#include "actors/config/settings_file.hpp"
#include "command_line/output.hpp"
#include "server/server_config.hpp"
#include "server/server_run.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

namespace atomix::server {
namespace {

absl::Status read_config(CLI::App& command, server_arguments& a) {
  if (a.config.empty()) return absl::OkStatus();
  const auto text = read_settings_file(a.config);
  return text.ok() ? apply_config(command, a, *text) : text.status();
}

std::string origin_of(
    const CLI::App& command, const CLI::Option& option, const server_arguments& a) {
  const auto from_file = a.from_file.find(bare_name(option));
  if (from_file != a.from_file.end()) return from_file->second;
  const std::vector<CLI::Option*>& given = command.parse_order();
  if (std::find(given.begin(), given.end(), &option) != given.end()) return "flag";
  return option.count() > 0 ? option.get_envname() : "default";
}

void print_config(const CLI::App& command, const server_arguments& a) {
  for (const CLI::Option* option : command.get_options()) {
    if (!is_setting(*option)) continue;
    const std::string value =
        option->count() > 0 ? option->results().back() : option->get_default_str();
    const bool bare = value == "true" || value == "false";
    const std::string fallback = option->get_expected_max() == 0 ? "false" : "\"\"";
    const std::string text = value.empty() ? fallback : (bare ? value : toml_string(value));
    const std::string origin = visible(origin_of(command, *option, a));
    const std::string line = absl::StrCat(bare_name(*option), " = ", text, "  # ", origin);
    print_record(output_format::lines, {{"setting", line}});
  }
}

/// Whether the member has run before. It then reads the cluster from its log.
bool has_been_started(const std::string& directory) {
  std::error_code ignored;
  const std::filesystem::path path{directory};
  // For an unfinished restore, the replica gives a better error than "--cluster is missing".
  return std::filesystem::exists(path / "identity", ignored)
         || std::filesystem::exists(path / "origin", ignored);
}

absl::Status complete(server_arguments& a) {
  const bool needs_members = a.join.empty() && !has_been_started(a.options.directory);
  const std::vector<std::pair<const char*, bool>> needed{
      {"--id", a.options.name.empty()},
      {"--data", a.options.directory.empty() && a.options.storage == storage_kind::disk},
      {"--cluster", a.members.empty() && needs_members}};
  for (const auto& [flag, is_missing] : needed) {
    if (!is_missing) continue;
    const std::string where = a.config.empty() ? "" : absl::StrCat(", also in '", a.config, "'");
    return absl::InvalidArgumentError(
        absl::Substitute(
            "$0 is missing$1. A member needs --id, --cluster and --data (or --join instead of "
            "--cluster); see --help.",
            flag,
            where));
  }
  if (!a.members.empty()) a.options.members = split_list(a.members);
  if (!a.join.empty()) a.options.join = split_list(a.join);
  a.options.sync = !a.no_sync;
  return absl::OkStatus();
}

int start(CLI::App& command, server_arguments& a) {
  absl::Status ready = read_config(command, a);
  if (ready.ok() && a.print_config) {
    print_config(command, a);
    return exit_ok;
  }
  if (ready.ok()) ready = complete(a);
  if (!ready.ok()) {
    say(std::string(ready.message()));
    return exit_usage;
  }
  return run_server(a);
}

}  // namespace

void define_command(CLI::App& command, resources::machine_registry machines, int& exit_code) {
  const auto a = std::make_shared<server_arguments>();
  a->options.machines = std::make_shared<const resources::machine_registry>(std::move(machines));
  add_server_options(command, *a);
  command.callback([&command, a, &exit_code] { exit_code = start(command, *a); });
}

}  // namespace atomix::server

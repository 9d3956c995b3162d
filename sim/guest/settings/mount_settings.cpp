// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/settings/mount_settings.hpp"

#include "sim/guest/base/directory_alias.hpp"
#include "sim/guest/base/root_path.hpp"
#include "sim/guest/settings/test_kinds.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <system_error>
#include <utility>

namespace atomix::guest {

namespace {

using mount_options = testing::command_options::mount;

std::string root_or_host(const testing::command_options& options) {
  return options.root.empty() ? "/" : options.root;
}

// Returns why the mount is wrong; empty if it is not.
std::string complete_mount(const std::string& folder, const std::string& path, mount_options& one) {
  if (belongs_to_kernel(path) && path != "/dev/shm") return "belongs to the simulated kernel";
  if (one.tmpfs == !(one.bind + one.shared).empty()) return "needs either tmpfs, or bind or shared";
  if (one.bind.empty()) return {};
  std::error_code error;
  const std::filesystem::path source =
      std::filesystem::canonical(std::filesystem::path{folder} / one.bind, error);
  if (error) return absl::StrCat("cannot get '", one.bind, "': ", error.message());
  const bool is_file = std::filesystem::is_regular_file(source);
  if ((!is_file && !std::filesystem::is_directory(source)) || belongs_to_kernel(source))
    return absl::StrCat("cannot get '", one.bind, "': only files and directories can be bound");
  one.bind = source;
  return {};
}

std::filesystem::path path_on_host(
    const testing::command_options& options, const std::string& path) {
  if (is_within(path, top_of_alias)) return path_behind_alias(path, options.folder);
  for (auto each = options.mounts.rbegin(); each != options.mounts.rend(); ++each) {
    if (is_within(path, each->first) && !each->second.bind.empty())
      return each->second.bind + path.substr(each->first.size());
  }
  return options.root + resolve_in_root(root_or_host(options), path);
}

// Returns the paths of all that guests see in the directory, also of the mounts.
std::set<std::string> entries_of(
    const testing::command_options& options, const std::string& directory) {
  std::set<std::string> paths;
  if (const auto real = path_on_host(options, directory); std::filesystem::is_directory(real)) {
    for (const auto& each : std::filesystem::directory_iterator{real})
      paths.insert(child_of(directory, each.path().filename().string()));
  }
  for (const auto& [path, mount] : options.mounts) {
    if (path != directory && is_within(path, directory))
      paths.insert(path.substr(0, path.find('/', directory.size() + 1)));
  }
  return paths;
}

// Returns a test command that is not in a template of `top`, and so would never run; or nothing.
// NOLINTNEXTLINE(misc-no-recursion): `levels` limits it
std::optional<std::string> find_misplaced(
    const testing::command_options& options,
    const std::string& top,
    const std::string& path,
    int levels) {
  if (levels == 0 || path.substr(path.rfind('/') + 1).starts_with("helper_")) return std::nullopt;
  std::error_code error;
  if (std::filesystem::is_regular_file(path_on_host(options, path), error)) {
    return kind_of_test(path) && parent_of(parent_of(path)) != top ? std::optional{path}
                                                                   : std::nullopt;
  }
  for (const std::string& each : entries_of(options, path))
    if (auto found = find_misplaced(options, top, each, levels - 1)) return found;
  return std::nullopt;
}

}  // namespace

bool belongs_to_kernel(const std::string& path) {
  constexpr std::array paths_of_kernel{"/proc", "/sys", "/dev", top_of_alias};
  return path == "/" || std::ranges::any_of(paths_of_kernel, std::bind_front(is_within, path));
}

absl::Status complete_mounts(testing::command_options& options) {
  std::map<std::string, mount_options> all;
  for (auto [given, mount] : options.mounts) {
    if (!given.starts_with('/')) return wrong_option("mounts", "each path begins with /");
    // A mount replaces a link at its own path, such as /etc/localtime, unless that leads to a
    // directory.
    std::string path = resolve_in_root(root_or_host(options), given);
    if (!std::filesystem::is_directory(options.root + path) && !given.ends_with('/')) {
      const std::string parent = resolve_in_root(root_or_host(options), parent_of(given));
      path = child_of(parent, given.substr(given.rfind('/') + 1));
    }
    if (const std::string wrong = complete_mount(options.folder, path, mount); !wrong.empty())
      return wrong_option("mounts", visible(absl::StrCat("'", given, "' ", wrong)));
    all[path] = std::move(mount);
  }
  options.mounts = std::move(all);
  return absl::OkStatus();
}

absl::Status find_test_commands(role_settings& role) {
  const testing::command_options& options = role.options;
  std::string top = options.test_commands;
  if (top == "none" || (top.empty() && !options.container)) return absl::OkStatus();
  if (top.empty()) top = "/opt/antithesis/test/v1";
  top = (std::filesystem::path{alias_of_directory} / top / "").lexically_normal().parent_path();
  const bool is_usual = options.test_commands.empty();
  if (const auto path =
          find_misplaced(options, top, is_usual ? parent_of(top) : top, is_usual ? 5 : 4)) {
    return wrong_option(
        "test_commands",
        visible(
            "'" + *path + "' would never run. Put it into " + top
            + "/TEMPLATE, or begin its name with helper_"));
  }
  for (const std::string& one_template : entries_of(options, top)) {
    for (const std::string& path : entries_of(options, one_template)) {
      const auto found = std::filesystem::status(path_on_host(options, path));
      const bool is_program = (found.permissions() & std::filesystem::perms::owner_exec)
                              != std::filesystem::perms::none;
      const std::string name = path.substr(path.rfind('/') + 1);
      if (!std::filesystem::is_regular_file(found) || name.starts_with("helper_")) continue;
      if (!is_program && kind_of_test(path))
        return wrong_option("test_commands", "'" + visible(path) + "' is not executable");
      if (is_program) role.test_commands.push_back(path);
    }
  }
  if (options.test_commands.empty() || !role.test_commands.empty()) return absl::OkStatus();
  return wrong_option(
      "test_commands", "'" + visible(options.test_commands) + "' has no TEMPLATE/COMMAND");
}

}  // namespace atomix::guest

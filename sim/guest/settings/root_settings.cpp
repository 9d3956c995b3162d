// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/settings/root_settings.hpp"

#include "sim/guest/base/command_words.hpp"
#include "sim/guest/base/folder_alias.hpp"
#include "sim/guest/base/root_path.hpp"
#include "sim/guest/images/image.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

constexpr std::array paths_of_kernel{"/proc", "/sys", "/dev", top_of_alias};

bool belongs_to_kernel(const std::string& path) {
  return path == "/" || std::ranges::any_of(paths_of_kernel, std::bind_front(is_within, path));
}

// The role's commands rely on these variables, so an image must not set them.
bool names_the_node(const std::string& variable) {
  constexpr std::array names{"NODE", "INDEX", "ADDRESS", "ADDRESS6", "FOLDER"};
  return std::ranges::count(names, variable) != 0 || variable.starts_with("HOSTS_");
}

std::string text_of_words(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& each : words)
    absl::StrAppend(&text, " ", sim::shell_word(each));
  return text;
}

absl::Status take_from_image(role_settings& role) {
  testing::command_options& options = role.options;
  if (!options.root.empty())
    return wrong_option("image", "a role has a root or an image, not both");
  const std::string path = std::filesystem::path{options.folder} / options.image;
  const absl::StatusOr<image> found = unpack_image(path, options.image_limit);
  if (!found.ok()) {
    return wrong_option(
        "image",
        visible(absl::StrCat("cannot use '", options.image, "': ", found.status().message())));
  }
  options.root = found->root;
  role.working_directory = resolve_in_root(options.root, found->working_directory);
  for (const auto& [name, text] : found->environment)
    if (!names_the_node(name)) options.environment.try_emplace(name, text);
  for (const std::string& each : found->volumes)
    if (!belongs_to_kernel(resolve_in_root(options.root, each))) options.volumes.push_back(each);
  if (!role.command.empty()) return absl::OkStatus();
  const std::string arguments =
      options.arguments.empty() ? text_of_words(found->arguments) : " " + options.arguments;
  if (found->entry_point.empty() && arguments.empty())
    return wrong_option("command", "the image has no entry point, so the role needs one");
  role.command = "exec" + text_of_words(found->entry_point) + arguments;
  return absl::OkStatus();
}

absl::Status find_root(testing::command_options& options) {
  const std::filesystem::path path = std::filesystem::path{options.folder} / options.root;
  if (!std::filesystem::is_directory(path))
    return wrong_option("root", absl::StrCat("'", visible(options.root), "' is no directory"));
  options.root = std::filesystem::canonical(path);
  if (options.root == "/") options.root.clear();
  return absl::OkStatus();
}

absl::Status separate_volumes(testing::command_options& options) {
  std::set<std::string> all;
  for (const std::string& given : options.volumes) {
    const std::string path = resolve_in_root(options.root.empty() ? "/" : options.root, given);
    const std::filesystem::path real = options.root + path;
    const auto refuse = [&given](const char* why) {
      return wrong_option("volumes", absl::StrCat("'", visible(given), "' ", why));
    };
    if (belongs_to_kernel(path))
      return refuse("cannot lie on the disk: choose a directory such as /var/lib/db");
    if (std::filesystem::exists(real) && !std::filesystem::is_directory(real))
      return refuse("is a file: name its directory");
    all.insert(path);
  }
  options.volumes.clear();
  for (const std::string& path : all) {
    if (!is_within(path, "/data")
        && std::ranges::none_of(options.volumes, std::bind_front(is_within, path)))
      options.volumes.push_back(path);
  }
  return absl::OkStatus();
}

absl::Status check_simple_commands(const role_settings& role) {
  const testing::command_options& options = role.options;
  std::vector<std::pair<const char*, std::string>> all{
      {options.arguments.empty() ? "command" : "arguments", role.command},
      {"prepare", options.prepare},
      {"upgrade", options.upgrade},
      {"setup", options.setup},
      {"check", options.check}};
  for (const auto& [name, command] : options.actions)
    all.emplace_back("actions", command);
  for (const auto& [key, command] : all) {
    const absl::Status fits = words_of_command(command, {}).status();
    if (fits.ok()) continue;
    return wrong_option(
        key,
        absl::Substitute(
            "the root has no /bin/sh, so a command has only words, quotes and variables; this one "
            "has $0",
            fits.message()));
  }
  return absl::OkStatus();
}

absl::Status complete_or_throw(role_settings& role) {
  testing::command_options& options = role.options;
  if (!options.arguments.empty() && (options.image.empty() || !role.command.empty())) {
    return wrong_option(
        "arguments", "they follow the entry point of an image: give an image, and no command");
  }
  for (const std::string& each : options.volumes)
    if (!each.starts_with('/')) return wrong_option("volumes", "each path begins with /");
  absl::Status all = options.image.empty() ? absl::OkStatus() : take_from_image(role);
  if (all.ok() && !options.root.empty()) all = find_root(options);
  if (all.ok()) all = separate_volumes(options);
  if (!all.ok() || options.root.empty()) return all;
  role.has_shell = std::filesystem::exists(options.root + resolve_in_root(options.root, "/bin/sh"));
  return role.has_shell ? all : check_simple_commands(role);
}

}  // namespace

absl::Status complete_root(role_settings& role) {
  try {
    return complete_or_throw(role);
  } catch (const std::filesystem::filesystem_error& wrong) {
    return wrong_option(role.options.image.empty() ? "root" : "image", visible(wrong.what()));
  }
}

}  // namespace atomix::guest

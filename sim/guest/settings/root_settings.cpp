// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/settings/root_settings.hpp"

#include "sim/guest/base/command_words.hpp"
#include "sim/guest/base/root_path.hpp"
#include "sim/guest/images/image.hpp"
#include "sim/guest/settings/mount_settings.hpp"
#include "sim/guest/settings/user_settings.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <sys/statvfs.h>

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

// The role's commands rely on these variables, so an image must not set them.
bool names_the_node(const std::string& variable) {
  constexpr std::array names{"NODE", "INDEX", "ADDRESS", "ADDRESS6", "FOLDER"};
  return std::ranges::contains(names, variable) || variable.starts_with("HOSTS_");
}

bool leads_to_assertions(const std::string& variable) {
  return variable == "ANTITHESIS_SDK_LOCAL_OUTPUT" || variable == "ANTITHESIS_OUTPUT_DIR"
         || variable == "ANTITHESIS_STOP_FAULTS";
}

template <class Value>
void take_unless_given(Value& own, const Value& of_image) {
  if (own == Value{}) own = of_image;
}

void take_for_container(const image& found, testing::command_options& options) {
  take_unless_given(options.user, found.user);
  take_unless_given(options.stop_signal, found.stop_signal);
  take_unless_given(options.health.command, command_of_health_test(found.health.test));
  take_unless_given(options.health.interval, found.health.interval);
  take_unless_given(options.health.timeout, found.health.timeout);
  take_unless_given(options.health.start_period, found.health.start_period);
  take_unless_given(options.health.start_interval, found.health.start_interval);
  take_unless_given(options.health.retries, found.health.retries);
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
  role.rights = found->rights;
  take_unless_given(options.directory, "/" + found->working_directory);
  if (options.container) take_for_container(*found, options);
  for (const auto& [name, text] : found->environment) {
    if ((options.container || !names_the_node(name)) && !leads_to_assertions(name)
        && !std::ranges::contains(options.unset, name))
      options.environment.try_emplace(name, text);
  }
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

// Returns the top of the directories around `path` in which no program can start; empty if none.
std::string mount_without_programs(std::filesystem::path path) {
  std::string top;
  for (struct statvfs facts{};
       top != "/" && ::statvfs(path.c_str(), &facts) == 0 && (facts.f_flag & ST_NOEXEC) != 0;
       path = path.parent_path())
    top = path;
  return top;
}

absl::Status find_root(testing::command_options& options) {
  const std::filesystem::path path = std::filesystem::path{options.folder} / options.root;
  if (!std::filesystem::is_directory(path))
    return wrong_option("root", absl::StrCat("'", visible(options.root), "' is no directory"));
  options.root = std::filesystem::canonical(path);
  const std::string mount = mount_without_programs(options.root);
  if (options.root == "/") options.root.clear();
  if (mount.empty()) return absl::OkStatus();
  const bool is_cached = !options.image.empty();
  return wrong_option(
      is_cached ? "image" : "root",
      absl::Substitute(
          "no program can start in $0, because $1 is mounted with noexec. $2 on another mount",
          is_cached ? "the cache of images" : "it",
          visible(mount),
          is_cached ? "Set XDG_CACHE_HOME to a directory" : "Put the root"));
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
    if (!options.mounts.contains(path)) all.insert(path);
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
      {"check", options.check},
      {"health", options.health.command}};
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

// Whether /bin/sh keeps such a variable differs between hosts, so none is trusted.
absl::Status check_variables_arrive(const role_settings& role) {
  const testing::command_options& options = role.options;
  const auto dropped = std::ranges::find_if(
      options.environment, [](const auto& each) { return !is_name_for_shells(each.first); });
  if (dropped == options.environment.end()) return absl::OkStatus();
  for (const auto& [key, command] :
       {std::pair{options.arguments.empty() ? "command" : "arguments", role.command},
        std::pair{"upgrade", options.upgrade}}) {
    if (command.empty() || is_plain_exec(command)) continue;
    return wrong_option(
        key,
        absl::Substitute(
            "this line runs in sh, which may drop the variable '$0'. Write a command of exec and "
            "plain words, such as: exec bash -c '...'",
            visible(dropped->first)));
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
  if (!options.directory.empty() && !options.directory.starts_with('/'))
    return wrong_option("directory", "the path begins with /");
  for (const auto& [name, text] : options.environment) {
    if (leads_to_assertions(name)) {
      return wrong_option(
          "environment", "remove " + name + ": the simulator sets it, to get the assertions");
    }
  }
  absl::Status all = options.image.empty() ? absl::OkStatus() : take_from_image(role);
  if (all.ok() && !options.root.empty()) all = find_root(options);
  if (options.container) take_unless_given(options.user, std::string{"0"});
  if (all.ok()) all = complete_user(role);
  if (all.ok()) all = complete_mounts(options);
  if (all.ok()) all = separate_volumes(options);
  if (all.ok()) all = find_test_commands(role);
  if (!all.ok()) return all;
  if (!options.directory.empty()) {
    role.working_directory =
        resolve_in_root(options.root.empty() ? "/" : options.root, options.directory);
  }
  role.has_shell =
      options.root.empty()
      || std::filesystem::exists(options.root + resolve_in_root(options.root, "/bin/sh"));
  return role.has_shell ? check_variables_arrive(role) : check_simple_commands(role);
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

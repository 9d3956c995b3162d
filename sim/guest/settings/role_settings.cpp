// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/settings/role_settings.hpp"

#include "sim/checker/workload.hpp"
#include "sim/guest/ip/address.hpp"
#include "sim/guest/settings/lifecycle_settings.hpp"
#include "sim/guest/settings/root_settings.hpp"
#include "sim/guest/workloads/workload.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>

namespace atomix::guest {

namespace {

absl::Status compile_pattern(const char* name, const std::string& text, pattern& into) {
  auto made = pattern::of(text);
  if (!made.ok()) return wrong_option(name, std::string{made.status().message()});
  into = *std::move(made);
  return absl::OkStatus();
}

absl::Status make_absolute(const char* name, const std::string& start, std::string& path) {
  std::error_code error;
  const std::string found = std::filesystem::canonical(std::filesystem::path{start} / path, error);
  if (error)
    return wrong_option(name, absl::StrCat("cannot find '", visible(path), "': ", error.message()));
  for (const char* own : {"/data", "/tmp", "/var/tmp", "/dev/shm"}) {
    if (found == own) {
      return wrong_option(
          name, absl::StrCat("guests have their own ", own, ": use a folder inside it"));
    }
  }
  path = found;
  return absl::OkStatus();
}

absl::Status check_calls(const testing::command_options& options) {
  constexpr std::size_t most = 10'000;
  if (options.calls.empty()) {
    return options.isolation.empty() ? absl::OkStatus()
                                     : wrong_option("isolation", "the role has no calls");
  }
  const auto facts = facts_of_workload(options.calls);
  if (!facts.ok()) return wrong_option("calls", std::string{facts.status().message()});
  if (options.rate == 0 || options.rate > most)
    return wrong_option("rate", "give a number from 1 to 10000");
  if (options.keys == 0 || options.keys > most)
    return wrong_option("keys", "give a number from 1 to 10000");
  if (options.timeout.count() <= 0 || options.timeout > std::chrono::seconds{20})
    return wrong_option("timeout", "give a duration from 1 ms to 20 s");
  if (options.isolation.empty()) return absl::OkStatus();
  const auto model =
      checker::workload::make(facts->has_keys ? "bank" : facts->model, options.isolation);
  return model.ok() ? absl::OkStatus()
                    : wrong_option("isolation", std::string{model.status().message()});
}

absl::Status check_actions(const testing::command_options& options) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
  };
  for (const auto& [name, command] : options.actions) {
    if (name.empty() || !std::ranges::all_of(name, is_plain))
      return wrong_option("actions", "a name has only letters, digits, - and _: " + visible(name));
    if (command.empty()) return wrong_option("actions", name + " needs a command");
  }
  return absl::OkStatus();
}

absl::Status check_limits(const testing::command_options& options) {
  for (const auto& [key, value] : time_limits) {
    if ((options.*value).count() <= 0 || options.*value > std::chrono::hours{1})
      return wrong_option(key, "give a duration from 1 ms to 1 hour");
  }
  if (std::ranges::any_of(options.exit_codes, [](int code) { return code < 1 || code > 255; }))
    return wrong_option("exit_codes", "give numbers from 1 to 255");
  return absl::OkStatus();
}

absl::Status check_names(const testing::command_options& options) {
  if (!options.hostname.empty() && !is_host_name(options.hostname))
    return wrong_option("hostname", "'" + visible(options.hostname) + "' is no host name");
  for (const std::string& each : options.aliases) {
    if (!is_host_name(each))
      return wrong_option("aliases", "'" + visible(each) + "' is no host name");
  }
  std::set<bool> families;
  for (const std::string& each : options.addresses) {
    const std::optional<ip_address> ip = ip_address::parse(each);
    if (!ip || ip->is_any() || ip->is_loopback()) {
      return wrong_option(
          "addresses", "'" + visible(each) + "' is no address that a host can have");
    }
    if (!families.insert(ip->is_v6()).second)
      return wrong_option("addresses", "a node has one address of IPv4, and one of IPv6");
  }
  return absl::OkStatus();
}

}  // namespace

bool is_host_name(std::string_view name) {
  constexpr std::size_t bytes_max = 253;
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_' || c == '.';
  };
  return !name.empty() && name.size() <= bytes_max && name.front() != '.'
         && std::ranges::all_of(name, is_allowed);
}

absl::Status wrong_option(const char* name, std::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat(name, ": ", std::string{what}));
}

absl::StatusOr<role_settings> check_settings(role_settings given) {
  testing::command_options& options = given.options;
  if (given.command.empty() && options.image.empty())
    return wrong_option("command", "the role needs one");
  if (options.cpu_limit.count() <= 0 || options.cpu_limit > std::chrono::minutes{1})
    return wrong_option("cpu_limit", "give a duration from 1 ms to 1 minute");
  absl::Status all = check_calls(options);
  all.Update(check_actions(options));
  all.Update(check_limits(options));
  all.Update(check_names(options));
  all.Update(compile_pattern("ready", options.ready, given.ready));
  all.Update(compile_pattern("never", options.never, given.never));
  for (const auto& [name, patterns] : options.tags) {
    role_settings::tag& tag = given.tags.emplace_back(role_settings::tag{name, {}, {}});
    all.Update(compile_pattern("tags", patterns.on, tag.on));
    all.Update(compile_pattern("tags", patterns.off, tag.off));
  }
  all.Update(make_absolute("folder", ".", options.folder));
  if (!options.data.empty()) all.Update(make_absolute("data", options.folder, options.data));
  for (std::string& path : options.show)
    all.Update(make_absolute("show", options.folder, path));
  for (std::string& path : given.debug.outputs) {
    std::error_code ignored;
    path = std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored);
    if (path.ends_with('/')) path.pop_back();
  }
  std::erase_if(given.debug.outputs, [&](const std::string& path) {
    return (options.folder + "/").starts_with(path + "/");
  });
  if (all.ok()) all = complete_root(given);
  if (all.ok()) all = complete_lifecycle(given);
  if (!all.ok()) return all;
  return given;
}

}  // namespace atomix::guest

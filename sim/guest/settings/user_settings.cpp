// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/settings/user_settings.hpp"

#include "sim/guest/base/root_path.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

/// The fields of a line of /etc/passwd or /etc/group. The third is the number of both.
using account = std::vector<std::string>;

std::optional<std::string> text_in_root(const std::string& root, const char* path) {
  if (root.empty()) return std::nullopt;
  const std::string real = root + resolve_in_root(root, path);
  if (!std::filesystem::is_regular_file(real)) return std::nullopt;
  std::ostringstream text;
  text << std::ifstream{real}.rdbuf();
  return std::move(text).str();
}

std::vector<account> accounts_in(const std::string& text) {
  constexpr std::size_t fields = 7;
  std::vector<account> all;
  for (const absl::string_view line : absl::StrSplit(text, '\n', absl::SkipEmpty{}))
    all.emplace_back(account(absl::StrSplit(line, ':'))).resize(fields);
  return all;
}

// A number needs no entry. Its group is then 0, as in Docker.
std::optional<account> account_of(const std::vector<account>& all, const std::string& name) {
  uid_t number = 0;
  const bool is_number = absl::SimpleAtoi(name, &number);
  const auto found = std::ranges::find_if(
      all, [&](const account& each) { return each[is_number ? 2 : 0] == name; });
  if (found != all.end()) return *found;
  return is_number ? std::optional{account{"", "", name, "0", "", "/", ""}} : std::nullopt;
}

process_ids ids_in(const std::string& field) {
  uid_t number = 0;
  return absl::SimpleAtoi(field, &number) ? process_ids{number, number, number} : process_ids{};
}

}  // namespace

absl::Status complete_user(role_settings& role) {
  const testing::command_options& options = role.options;
  if (options.user.empty())
    return options.groups.empty() ? absl::OkStatus() : wrong_option("groups", "they need a user");
  const std::pair<std::string, std::string> names =
      absl::StrSplit(options.user, absl::MaxSplits(':', 1));
  const std::optional<std::string> users = text_in_root(options.root, "/etc/passwd");
  const std::vector<account> groups =
      accounts_in(text_in_root(options.root, "/etc/group").value_or(default_groups));
  const auto user = account_of(accounts_in(users.value_or(default_users)), names.first);
  if (!user) return wrong_option("user", "/etc/passwd has no user '" + visible(names.first) + "'");
  const auto group = account_of(groups, names.second.empty() ? (*user)[3] : names.second);
  if (!group)
    return wrong_option("user", "/etc/group has no group '" + visible(names.second) + "'");
  role.user = {ids_in((*user)[2]), ids_in((*group)[2])};
  for (const account& each : groups) {
    const std::vector<std::string> members = absl::StrSplit(each[3], ',', absl::SkipEmpty{});
    if (names.second.empty() && std::ranges::contains(members, user->front()))
      role.user.further_groups.push_back(ids_in(each[2]).real);
  }
  for (const std::string& name : options.groups) {
    const auto further = account_of(groups, name);
    if (!further) return wrong_option("groups", "/etc/group has no group '" + visible(name) + "'");
    role.user.further_groups.push_back(ids_in((*further)[2]).real);
  }
  role.home = (*user)[5];
  role.has_users_of_root = users.has_value();
  return absl::OkStatus();
}

}  // namespace atomix::guest

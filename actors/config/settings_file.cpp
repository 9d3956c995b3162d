// SPDX-License-Identifier: Apache-2.0
#include "actors/config/settings_file.hpp"

#include "actors/base/byte_order_mark.hpp"
#include "actors/config/config_file.hpp"
#include "actors/config/invisible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>

namespace atomix {
namespace {

// INI files treat upper and lower case, and '_' and '-', alike.
std::string option_of(const config_entry& entry) {
  return absl::StrReplaceAll(absl::AsciiStrToLower(entry.key), {{"_", "-"}});
}

bool has_in_identity(const std::string& directory, const std::string& name) {
  const std::string identity = read_settings_file(directory + "/identity").value_or("");
  return absl::StrContains(identity, absl::StrCat(" ", name, "\n"));
}

// Up to 0.12.0 a comment after a semicolon was a part of the value. It stays one where it has
// become a part of the name of a file, the member or the cluster.
void keep_comments_in_use(std::vector<config_entry>& entries, const std::string& other_directory) {
  std::string directory = other_directory;
  for (config_entry& each : entries) {
    const std::string option = option_of(each);
    std::error_code ignored;
    const bool is_path = option == "data" || option.starts_with("tls-");
    if (is_path && std::filesystem::exists(each.with_comment, ignored))
      each.value = each.with_comment;
    if (option == "data") directory = each.value;
  }
  for (config_entry& each : entries) {
    const std::string option = option_of(each);
    if (each.with_comment.empty() || (option != "id" && option != "cluster-name")) continue;
    if (has_in_identity(directory, each.with_comment)
        || has_in_identity(other_directory, each.with_comment))
      each.value = each.with_comment;
  }
}

// `lines` has the options that the file has given so far. Returns what is wrong, if anything.
std::string pass_on_setting(
    const config_entry& entry, std::map<std::string, std::size_t>& lines, setting_sink take) {
  const std::string name = option_of(entry);
  if (const auto [first, is_new] = lines.emplace(name, entry.line); !is_new)
    return absl::StrCat("was given in line ", first->second, " already. Remove one of them.");
  // --print-config writes "" for a mode that is not set.
  if (name == "tls" && entry.value.empty()) return {};
  const absl::Status taken = take(name, entry.value);
  if (absl::IsNotFound(taken)) return "is no option; see atomix server --help.";
  if (entry.is_array && name != "cluster" && name != "join") return "takes only one value.";
  return taken.ok() ? "" : absl::StrCat("has a wrong value: ", taken.message());
}

}  // namespace

absl::StatusOr<std::string> read_settings_file(const std::string& path) {
  constexpr std::size_t bytes_max = 1U << 20U;
  std::ifstream file{path};
  std::string text(bytes_max + 1, '\0');
  file.read(text.data(), std::ssize(text));
  if (!file.is_open() || file.bad()) {
    return absl::NotFoundError(
        absl::StrCat(
            "The configuration file '", path, "' cannot be read: ", std::strerror(errno), "."));
  }
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.size() <= bytes_max) return text;
  return absl::InvalidArgumentError(
      absl::StrCat("The configuration file '", path, "' has more than 1 MiB: check the path."));
}

absl::Status for_each_setting(
    const std::string& text,
    const std::string& path,
    const std::string& directory,
    setting_sink take) {
  const std::string plain = without_byte_order_mark(text);
  if (const auto found = find_invisible(plain)) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", path, "', ", *found, " Type a plain space, or nothing."));
  }
  auto entries = read_config_entries(plain);
  if (!entries.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", path, "', ", entries.status().message()));
  }
  keep_comments_in_use(*entries, directory);
  std::map<std::string, std::size_t> lines;
  for (const config_entry& entry : *entries) {
    const std::string wrong = pass_on_setting(entry, lines, take);
    if (wrong.empty()) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("'", entry.key, "' in '", path, "', line ", entry.line, ", ", wrong));
  }
  return absl::OkStatus();
}

}  // namespace atomix

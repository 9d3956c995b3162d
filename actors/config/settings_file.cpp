// SPDX-License-Identifier: Apache-2.0
#include "actors/config/settings_file.hpp"

#include "actors/config/config_file.hpp"
#include "actors/config/invisible_text.hpp"

#include "raft/base/text.hpp"

#include <absl/strings/ascii.h>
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

// With a wrong guess at where a path ends, a member would start in another, empty directory.
// Returns what is wrong, if anything.
std::string check_path(const config_entry& entry) {
  if (entry.is_unclear) return "may or may not end with a comment. Put the value in quotes.";
  std::error_code ignored;
  if (!std::filesystem::exists(entry.with_comment, ignored)) return {};
  return absl::StrCat(
      "has a comment after a semicolon, but the path '",
      entry.with_comment,
      "' exists. Put the value in quotes.");
}

// `lines` has the options that the file has given so far. Returns what is wrong, if anything.
std::string pass_on_setting(
    const config_entry& entry, std::map<std::string, std::size_t>& lines, setting_sink take) {
  const std::string name = option_of(entry);
  if (const auto [first, is_new] = lines.emplace(name, entry.line); !is_new)
    return absl::StrCat("was given in line ", first->second, " already. Remove one of them.");
  const bool is_path = name == "data" || name.starts_with("tls-");
  if (std::string wrong = is_path ? check_path(entry) : ""; !wrong.empty()) return wrong;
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

absl::Status for_each_setting(const std::string& text, const std::string& path, setting_sink take) {
  const auto plain = decode_text(text);
  if (!plain.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", path, "', ", plain.status().message(), "."));
  }
  if (const auto found = find_invisible(*plain)) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", path, "', ", *found, " Type a plain space, or nothing."));
  }
  auto entries = read_config_entries(*plain);
  if (!entries.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", path, "', ", entries.status().message()));
  }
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

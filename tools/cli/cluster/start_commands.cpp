// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/cluster/start_commands.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/replica.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

namespace atomix::tools {
namespace {

std::string shell_word(const std::string& text) {
  const bool is_plain = std::all_of(text.begin(), text.end(), [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c))
           || std::string_view{"+,-./:=@_"}.find(c) != std::string_view::npos;
  });
  if (is_plain && !text.empty()) return text;
  return absl::StrCat("'", absl::StrReplaceAll(text, {{"'", "'\\''"}}), "'");
}

std::string shell_option(const char* flag, const std::string& value) {
  return absl::StrCat(" ", flag, value.starts_with('-') ? "=" : " ", shell_word(value));
}

std::string list_of(const first_member& member, const std::string& address) {
  std::string list = absl::StrCat(member.name, "=", address);
  for (const std::string& other : member.others)
    absl::StrAppend(&list, ",", other);
  return list;
}

std::string note_on_list(const first_member& member) {
  if (member.others.empty()) {
    return "\nA member whose list names only itself asks nobody, and cannot notice a second "
           "restore "
           "or recovery. If there will be other members, add them to its list.";
  }
  return "\nIts list must name the members of the NEW cluster: correct it where they differ. It "
         "serves once a majority of that list runs, and stops if one of them was restored or "
         "recovered too. To run it alone, list only itself: then it cannot notice that.";
}

std::string start_options(const first_member& member, const std::string& address) {
  return absl::StrFormat(
      "%s Start the program that has it, with these replica_options:\n"
      "  name \"%s\", directory \"%s\", address \"%s\", members \"%s\", cluster \"%s\", "
      "no_new_cluster\n"
      "Each other member has its own name and address, an empty directory, and join \"%s\".%s",
      missing_features_text(member.missing_features),
      member.name,
      member.directory,
      address,
      list_of(member, address),
      member.cluster_name,
      address,
      note_on_list(member));
}

}  // namespace

std::string missing_features_text(const std::vector<std::string>& features) {
  return absl::Substitute(
      "The data use '$0', which this program does not have.",
      actors::escaped(absl::StrJoin(features, "', '"), actors::sentence_bytes_max));
}

std::string start_commands(const first_member& member) {
  const std::string address = member.address.empty() ? "HOST:PORT" : member.address;
  if (!member.missing_features.empty()) return start_options(member, address);
  std::error_code error;
  const std::string directory = std::filesystem::absolute(member.directory, error).string();
  std::string shared = " --no-new-cluster";
  if (member.cluster_name != replica_options{}.cluster)
    shared += shell_option("--cluster-name", member.cluster_name);
  return absl::StrCat(
      "Start it with:\n  atomix server",
      shell_option("--id", member.name),
      shell_option("--data", error ? member.directory : directory),
      shell_option("--cluster", list_of(member, address)),
      shared,
      note_on_list(member),
      "\nEach other member joins it with its own name and address, and an empty data directory:\n"
      "  atomix server --id NAME --data DIR --address HOST:PORT",
      shell_option("--join", address),
      shared,
      "\nIf the cluster uses TLS, add its options to both commands.");
}

}  // namespace atomix::tools

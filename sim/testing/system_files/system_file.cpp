// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/system_files/system_file.hpp"

#include "sim/testing/system_files/system_table.hpp"

#include "raft/base/text.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstring>
#include <fstream>

namespace atomix::guest {

absl::StatusOr<std::string> read_settings_text(const std::string& path, std::size_t kibibytes_max) {
  std::ifstream file{path};
  std::string text((kibibytes_max << 10U) + 1, '\0');
  file.read(text.data(), std::ssize(text));
  if (!file.is_open() || file.bad()) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot read '", visible(path), "': ", std::strerror(errno)));
  }
  if (file.gcount() == std::ssize(text)) {
    return absl::InvalidArgumentError(
        absl::StrCat(visible(path), " has more than ", kibibytes_max, " KiB"));
  }
  text.resize(static_cast<std::size_t>(file.gcount()));
  auto decoded = decode_text(text);
  if (decoded.ok()) return *std::move(decoded);
  return absl::InvalidArgumentError(absl::StrCat(visible(path), ", ", decoded.status().message()));
}

absl::StatusOr<system_file> read_system_file(const std::string& path, const debugging& debug) {
  const absl::StatusOr<std::string> text = read_settings_text(path, 64);
  if (!text.ok()) return text.status();
  const auto line_of = [](const auto& part) {
    return absl::StrCat("line ", std::max(1U, part.source().begin.line));
  };
  try {
    return read_system_table(parse_toml(*text), path, debug, line_of);
  } catch (const toml::parse_error& wrong) {
    return absl::InvalidArgumentError(
        absl::StrCat(visible(path), ", ", line_of(wrong), ": ", std::string{wrong.description()}));
  }
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/files/text_file.hpp"

#include "raft/base/crc32c.hpp"
#include "raft/storage/damage.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <utility>

namespace atomix::raft {
namespace {

constexpr std::string_view checksum_line = "crc32c ";
constexpr std::size_t size_max = 1U << 20U;

}  // namespace

std::string with_checksum(std::string_view body) {
  return absl::StrFormat("%s%s%08x\n", body, checksum_line, crc32c(body));
}

bool matches_checksum(std::string_view text) {
  const std::size_t end = text.rfind(checksum_line);
  return end != std::string_view::npos && with_checksum(text.substr(0, end)) == text;
}

absl::StatusOr<std::optional<std::string>> read_text(file_system& files, const std::string& path) {
  auto opened = files.open(path, open_mode::existing);
  if (absl::IsNotFound(opened.status())) return std::optional<std::string>{};
  if (!opened.ok()) return as_read_error(opened.status());
  (*opened)->bypass_cache();
  auto text = (*opened)->read(0, size_max);
  if (!text.ok()) return as_read_error(text.status());
  return std::optional<std::string>{*std::move(text)};
}

absl::Status write_text(
    file_system& files,
    const std::string& directory,
    const std::string& name,
    std::string_view text,
    bool durable) {
  const std::string path = absl::StrCat(directory, "/", name);
  const std::string draft = path + ".new";
  // Remove any draft that an interrupted attempt has left.
  if (auto s = files.remove(draft); !s.ok() && !absl::IsNotFound(s)) return s;
  {
    auto opened = files.open(draft, open_mode::create);
    if (!opened.ok()) return opened.status();
    if (auto s = (*opened)->write(0, text); !s.ok()) return s;
    if (durable) {
      if (auto s = (*opened)->sync(); !s.ok()) return s;
    }
  }
  return put_in_place(files, directory, draft, path, durable);
}

absl::Status put_in_place(
    file_system& files,
    const std::string& directory,
    const std::string& draft,
    const std::string& path,
    bool durable) {
  if (auto s = files.rename(draft, path); !s.ok()) return s;
  return durable ? files.sync_directory(directory) : absl::OkStatus();
}

}  // namespace atomix::raft

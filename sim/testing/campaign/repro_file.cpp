// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/repro_file.hpp"

#include "sim/report/text_sink.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/world/record/escape.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <set>
#include <sstream>
#include <string_view>
#include <system_error>

namespace atomix::testing {
namespace {

/// FNV-1a, which is the same in all builds of a test program.
std::uint64_t hash_of(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

/// Returns the line by which a test recognizes its own files. It has no path, as they may be
/// published.
std::string signature() {
  const std::string program = sim::hexadecimal(hash_of(running_program()));
  const std::string author = absl::StrCat(running_test(), " ", program);
  return absl::StrCat("  \"test\": ", sim::json_string(author), ",\n");
}

std::string read_whole_file(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream{path}.rdbuf();
  return text.str();
}

/// Creates an empty file. Returns false if the name exists.
absl::StatusOr<bool> create_if_absent(const std::string& path) {
  const int file = open(path.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0666);
  if (file >= 0) return close(file) == 0;
  if (errno == EEXIST) return false;
  return sim::file_error("create", path, errno);
}

}  // namespace

bool is_of_this_test(const std::string& text) {
  return absl::StrContains(text, signature());
}

std::string file_name_of(std::string program) {
  for (char& c : program) {
    if (c == '/' || c == '\0') c = '_';
  }
  return program;
}

absl::StatusOr<std::string> write_repro_file(const repro_file& file) {
  std::error_code error;
  std::filesystem::create_directories(file.directory, error);
  if (error) return sim::file_error("create the directory", file.directory, error.value());
  const std::string slash = file.directory.ends_with('/') ? "" : "/";
  const std::string stem =
      absl::StrCat(file.directory, slash, file_name_of(file.program), "_seed_", file.seed);
  const std::string mine = signature();
  const std::size_t first_line = file.text.find('\n') + 1;
  const std::string text =
      absl::StrCat(file.text.substr(0, first_line), mine, file.text.substr(first_line));
  static std::mutex guard;
  static std::set<std::string> written;  // by all tests of this process
  const std::lock_guard lock{guard};
  for (std::size_t number = 1;; ++number) {
    std::string path = absl::StrCat(stem, number == 1 ? "" : absl::StrCat("_", number), ".json");
    const auto is_new = create_if_absent(path);
    if (!is_new.ok()) return is_new.status();
    // A test may fail more than once, so it replaces its files of an earlier process only.
    const std::string there = *is_new ? text : read_whole_file(path);
    if (there != text && (written.contains(path) || !absl::StrContains(there, mine))) continue;
    written.insert(path);
    // Other processes may be reading it.
    if (absl::Status replaced = sim::replace_file(path, text); !replaced.ok()) return replaced;
    return path;
  }
}

}  // namespace atomix::testing

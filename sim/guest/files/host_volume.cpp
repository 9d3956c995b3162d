// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/host_volume.hpp"

#include "sim/guest/base/directory_alias.hpp"
#include "sim/guest/base/pattern.hpp"
#include "sim/guest/base/real_file.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <elf.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <ranges>
#include <utility>

namespace atomix::guest {

namespace {

class host_file final : public regular_file,
                        public memory_object,
                        public std::enable_shared_from_this<host_file> {
 public:
  host_file(const std::string& path, real_file real, int flags, const file_status& status)
      : regular_file(flags, path), real_(std::move(real)), status_(status) {}

  [[nodiscard]] file_status status() const override { return status_; }
  std::string read_at(word offset, word size) override {
    return real_.read(offset, std::clamp<word>(status_.size - offset, 0, size));
  }
  std::shared_ptr<memory_object> memory() override { return shared_from_this(); }
  int descriptor() override { return real_.descriptor(); }

 private:
  real_file real_;
  file_status status_;
};

// Each process of the simulator reads a file once.
std::uint32_t checksum_of(host_file& file, const std::string& real_path) {
  constexpr word piece = 16 * page_bytes;
  static std::mutex guard;
  static std::map<std::string, std::uint32_t> known;
  struct stat real{};
  ::fstat(file.descriptor(), &real);
  const std::string key =
      absl::StrCat(real_path, " ", real.st_ctim.tv_sec, " ", real.st_ctim.tv_nsec);
  const std::lock_guard lock{guard};
  const auto [found, is_new] = known.try_emplace(key, 0);
  for (word offset = 0; is_new && offset < real.st_size; offset += piece)
    found->second = crc32c(file.read_at(offset, piece), found->second);
  return found->second;
}

bool is_output_stream(const struct stat& file) {
  return std::ranges::any_of(std::array{STDOUT_FILENO, STDERR_FILENO}, [&file](int stream) {
    struct stat ours{};
    return ::fstat(stream, &ours) == 0 && ours.st_dev == file.st_dev && ours.st_ino == file.st_ino;
  });
}

// The name finds the candidates, and the content tells the simulator's files from the user's. A
// scenario file is empty for a moment, and has a temporary twin.
bool is_scenario_or_core(const std::string& path, const struct stat& file) {
  static const pattern scenario = *pattern::of(R"(_seed_[0-9]+(_[0-9]+)?\.json(\.[0-9]+)?$)");
  static const pattern core = *pattern::of(R"([0-9]-[0-9]+\.core$)");
  if (!S_ISREG(file.st_mode) || !(scenario.is_in(path) || core.is_in(path))) return false;
  std::string head(16, '\0');
  std::ifstream{path, std::ios::binary}.read(head.data(), std::ssize(head));
  if (file.st_size == 0 || head.starts_with(ELFMAG)) return true;
  return head.starts_with("{\n  \"test\": ") || head.starts_with("{\n  \"format\": ");
}

}  // namespace

bool host_volume::is_in_alias(const std::string& path) {
  return is_within(path, top_of_alias);
}

bool host_volume::is_in_directory(const std::string& path) const {
  return view_.root.empty() && is_within(path, view_.directory);
}

// The real name of a level leads to that level, so that each file has one path. The entries of the
// host's root lead to the guests' own root, so that the host's /proc and /tmp stay hidden.
std::optional<std::string> host_volume::link_in_alias(const std::string& path) const {
  if (!is_in_alias(path) || is_within(alias_of_directory, path)) return std::nullopt;
  const std::string real = real_path_of(path);
  for (std::string level = alias_of_directory; level != "/"; level = parent_of(level))
    if (real_path_of(level) == real) return level;
  return parent_of(real) == "/" ? std::optional{real} : std::nullopt;
}

std::optional<std::string> host_volume::bound_path_of(const std::string& path) const {
  for (const auto& [top, source] : view_.binds | std::views::reverse)
    if (is_within(path, top)) return source + path.substr(top.size());
  return std::nullopt;
}

std::string host_volume::real_path_of(const std::string& path) const {
  if (std::optional<std::string> bound = bound_path_of(path)) return *std::move(bound);
  if (is_in_alias(path)) return path_behind_alias(path, view_.directory);
  const auto holds_path = [&path](const std::string& directory) {
    return is_within(path, directory);
  };
  return view_.root.empty() || std::ranges::any_of(view_.shown, holds_path) ? path
                                                                            : view_.root + path;
}

std::string host_volume::guest_path_of(const std::string& real) const {
  const auto found = aliases_.find(real);
  return found == aliases_.end() ? real : found->second;
}

std::optional<file_status> host_volume::status(const std::string& path) {
  const auto [found, is_new] = known_.try_emplace(path);
  if (is_new) found->second = look_up(path);
  return found->second;
}

// A file of a package has the same time everywhere, and Python's compiled files depend on it.
std::optional<file_status> host_volume::look_up(const std::string& path) const {
  struct stat real{};
  const std::string real_path = real_path_of(path);
  const bool is_bound = bound_path_of(path).has_value();
  const bool is_own = is_bound || is_in_alias(path) || is_in_directory(path);
  if (std::ranges::contains(view_.hidden, real_path) || ::lstat(real_path.c_str(), &real) != 0)
    return std::nullopt;
  if (const std::optional<std::string> target = link_in_alias(path)) {
    real.st_mode = S_IFLNK | ACCESSPERMS;
    real.st_size = std::ssize(*target);
  }
  if (!S_ISREG(real.st_mode) && !S_ISDIR(real.st_mode) && !S_ISLNK(real.st_mode))
    return std::nullopt;
  if (is_own && (is_scenario_or_core(real_path, real) || is_output_stream(real)))
    return std::nullopt;
  file_status found{
      real.st_mode,
      host_device,
      number_of_path(path),
      S_ISDIR(real.st_mode) ? page_bytes : real.st_size};
  found.owner = is_bound ? view_.owner_of_binds : view_.owner_of_root;
  if (!is_own && view_.rights != nullptr && view_.rights->contains(path)) {
    const file_rights& kept = view_.rights->at(path);
    found.owner = kept.owner;
    found.mode = (found.mode & S_IFMT) | kept.mode;
  }
  if (is_in_directory(path) && !is_in_alias(path))
    found.number = number_of_path(alias_of_directory + path.substr(view_.directory.size()));
  if (S_ISREG(real.st_mode) && !is_own) found.modified = real.st_mtim.tv_sec * second;
  return found;
}

std::string host_volume::link_target(const std::string& path) {
  if (std::optional<std::string> target = link_in_alias(path)) return *std::move(target);
  std::error_code error;
  std::string target = std::filesystem::read_symlink(real_path_of(path), error);
  require(!error, error.value());
  return target;
}

std::vector<std::string> host_volume::list(const std::string& directory) {
  std::error_code error;
  std::vector<std::string> names;
  for (std::filesystem::directory_iterator each{real_path_of(directory), error}, end; each != end;
       each.increment(error))
    names.push_back(each->path().filename());
  require(!error, error.value());
  return names;
}

std::shared_ptr<open_file> host_volume::open(const std::string& path, int flags) {
  const std::string real_path = real_path_of(path);
  auto file = std::make_shared<host_file>(
      path, real_file::for_reading(real_path), flags, status(path).value_or(file_status{}));
  if (real_path != path) aliases_[real_path] = path;
  const bool is_own =
      bound_path_of(path) || is_in_alias(path) || (is_in_directory(path) && view_.directory != "/");
  const std::string name =
      is_own ? std::filesystem::path{real_path}.lexically_relative(view_.directory).string() : path;
  opened_.insert(absl::StrFormat("%08x %s", checksum_of(*file, real_path), name));
  return file;
}

}  // namespace atomix::guest

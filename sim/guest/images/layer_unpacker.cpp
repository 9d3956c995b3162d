// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/layer_unpacker.hpp"

#include "actors/config/quantities.hpp"
#include "sim/guest/base/root_path.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <string_view>
#include <vector>

namespace atomix::guest {

namespace {

namespace fs = std::filesystem;

// A layer deletes NAME with a file ".wh.NAME", and all older files of a directory with the other.
constexpr std::string_view whiteout = ".wh.";
constexpr std::string_view opaque_whiteout = ".wh..wh..opq";

constexpr std::uint64_t bytes_of_entry = 4096;  // so that the limit bounds the number of files too

[[noreturn]] void refuse_name(const std::string& name) {
  throw std::runtime_error{"it has an entry that would lead outside it: " + name};
}

}  // namespace

std::string layer_unpacker::add(const std::string& file, const std::string& subject) {
  added_.clear();
  tar_reader content{file, subject};
  while (const std::optional<tar_entry> entry = content.next())
    add_entry(*entry, content);
  return content.finish();
}

fs::path layer_unpacker::place_of(const std::string& name) const {
  fs::path path = (fs::path{"/"} / name).lexically_normal();
  if (std::ranges::contains(fs::path{name}, "..")) refuse_name(name);
  if (!path.has_filename()) path = path.parent_path();
  return fs::path{root_ + resolve_in_root(root_, path.parent_path())} / path.filename();
}

void layer_unpacker::add_entry(const tar_entry& entry, tar_reader& content) {
  count(bytes_of_entry);
  const fs::path path = place_of(entry.path);
  const std::string name = path.filename();
  if (name.empty()) return;  // the root itself
  fs::create_directories(path.parent_path());
  for (fs::path each = path; each.native().size() > root_.size() && added_.insert(each).second;)
    each = each.parent_path();
  if (name == opaque_whiteout) return remove_older_files(path.parent_path());
  if (name.starts_with(whiteout)) return apply_whiteout(path, entry);
  note_rights(path.native().substr(root_.size()), entry);
  if (!entry.same_file.empty()) return add_hard_link(path, entry);
  if (!S_ISDIR(entry.mode) || !fs::is_directory(fs::symlink_status(path))) fs::remove_all(path);
  if (S_ISLNK(entry.mode)) return fs::create_symlink(entry.target, path);
  if (S_ISREG(entry.mode)) return write_file(path, entry, content);
  if (S_ISDIR(entry.mode)) {
    fs::create_directory(path);
    return fs::permissions(path, static_cast<fs::perms>((entry.mode & 0755U) | S_IRWXU));
  }
  left_out_.insert(path);
}

void layer_unpacker::note_rights(const std::string& path, const tar_entry& entry) {
  const mode_t mode = entry.mode & ALLPERMS;
  const bool is_kept =
      S_ISLNK(entry.mode) || mode == 0755 || (mode == 0644 && !S_ISDIR(entry.mode));
  rights_.erase(path);
  if (!is_kept || entry.owner.user != 0 || entry.owner.group != 0)
    rights_[path] = {entry.owner, mode};
}

// A whiteout applies only to older layers, wherever it stands in its own.
void layer_unpacker::apply_whiteout(const fs::path& path, const tar_entry& entry) const {
  const std::string name = path.filename().string().substr(whiteout.size());
  if (name.empty() || name == "." || name == "..") refuse_name(entry.path);
  const fs::path hidden = path.parent_path() / name;
  if (!added_.contains(hidden)) {
    fs::remove_all(hidden);
  } else if (fs::is_directory(fs::symlink_status(hidden))) {
    remove_older_files(hidden);
  }
}

void layer_unpacker::add_hard_link(const fs::path& path, const tar_entry& entry) const {
  const fs::path target = place_of(entry.same_file);
  if (target != path) fs::remove_all(path);
  const fs::file_status found = fs::symlink_status(target);
  if (!fs::exists(found) && left_out_.contains(target)) return;
  if (!fs::exists(found) || fs::is_directory(found)) {
    throw std::runtime_error{
        "its hard link " + entry.path + " leads to no file: " + entry.same_file};
  }
  if (target != path) fs::create_hard_link(target, path);
}

// Python's compiled files depend on the times of their sources.
void layer_unpacker::write_file(const fs::path& path, const tar_entry& entry, tar_reader& content) {
  std::ofstream file{path, std::ios::binary};
  for (std::optional<tar_piece> piece; file && (piece = content.read());) {
    count(piece->bytes.size());
    file.seekp(piece->offset).write(piece->bytes.data(), std::ssize(piece->bytes));
  }
  file.close();
  if (file) fs::resize_file(path, entry.size);  // a sparse file may end with a hole
  const std::array times{timespec{entry.modified_s, 0}, timespec{entry.modified_s, 0}};
  const bool is_program = (entry.mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0;
  const mode_t rights = (entry.mode & 0755U) | S_IRUSR | S_IWUSR | (is_program ? S_IXUSR : 0U);
  if (!file || ::chmod(path.c_str(), rights) != 0
      || ::utimensat(AT_FDCWD, path.c_str(), times.data(), 0) != 0)
    throw fs::filesystem_error{"", path, {errno, std::generic_category()}};
}

void layer_unpacker::remove_older_files(const fs::path& directory) const {
  std::vector<fs::path> older;
  for (fs::recursive_directory_iterator each{directory}, end; each != end; ++each) {
    if (added_.contains(each->path())) continue;
    older.push_back(each->path());
    each.disable_recursion_pending();
  }
  for (const fs::path& each : older)
    fs::remove_all(each);
}

void layer_unpacker::count(std::uint64_t bytes) {
  bytes_ += bytes;
  if (bytes_ <= bytes_max_) return;
  throw std::runtime_error{
      "it unpacks to more than " + size_text(bytes_max_) + ". If that is right, raise image_limit"};
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/file_tree.hpp"

#include "raft/base/prng.hpp"

#include <dirent.h>

#include <algorithm>
#include <climits>
#include <cstddef>

namespace atomix::guest {

volume& file_tree::volume_of(const std::string& path) const {
  const auto holds = [&path](const auto& mounted) {
    return is_within(path, mounted.first);
  };
  return *std::find_if(mounts_.rbegin(), mounts_.rend(), holds)->second;
}

std::optional<file_status> file_tree::status(const std::string& path) {
  if (auto found = volume_of(path).status(path)) return found;
  // The directories that lead to a mount need not exist in their own volume.
  const auto next = mounts_.lower_bound(path + "/");
  if (next == mounts_.end() || !is_within(next->first, path)) return std::nullopt;
  return file_status{
      .mode = S_IFDIR | 0755, .number = number_of_path(path), .owner = owned_by_root};
}

file_status file_tree::existing(const std::string& path) {
  const std::optional<file_status> found = status(path);
  require(found.has_value(), ENOENT);
  return *found;
}

std::string file_tree::resolve(const std::string& start, const std::string& path, bool follows) {
  require(!path.empty(), ENOENT);
  require(path.size() < PATH_MAX, ENAMETOOLONG);
  std::string done = path.starts_with('/') ? "/" : start;
  std::string rest = path;
  for (int links_left = 40; rest.find_first_not_of('/') != std::string::npos;) {
    rest.erase(0, rest.find_first_not_of('/'));
    const std::string name = rest.substr(0, rest.find('/'));
    rest.erase(0, name.size());
    require(name.size() <= NAME_MAX, ENAMETOOLONG);
    if (name == "..") done = parent_of(done);
    if (name == "." || name == "..") continue;
    const std::string next = child_of(done, name);
    const std::optional<file_status> found = rest.empty() && !follows ? std::nullopt : status(next);
    if (found && S_ISLNK(found->mode)) {
      require(links_left-- > 0, ELOOP);
      rest.insert(0, volume_of(next).link_target(next));
      if (rest.starts_with('/')) done = "/";
      continue;
    }
    const bool is_last = rest.find_first_not_of('/') == std::string::npos;
    require(found || is_last, ENOENT);
    require(!found || rest.empty() || S_ISDIR(found->mode), ENOTDIR);
    require(is_last || (rights_to(next, *found) & X_OK) != 0, EACCES);
    done = next;
  }
  return done;
}

// The real rights to the host's files are those of whoever runs the simulator. So each guest may
// read what is read-only, and has the owner's other rights.
int file_tree::rights_to(const std::string& path, const file_status& file) const {
  const auto bits = static_cast<int>(file.mode);
  const int searches = S_ISDIR(file.mode) ? X_OK : 0;
  if (!volume_of(path).is_writable()) return bits >> 6 | R_OK | searches;
  const credentials& who = caller_();
  if (who.is_root()) return R_OK | W_OK | searches | ((bits | bits >> 3 | bits >> 6) & X_OK);
  if (who.user.effective == file.owner.user) return bits >> 6;
  return who.is_in(file.owner.group) ? bits >> 3 : bits;
}

void file_tree::check_access(const std::string& path, int rights) {
  const file_status found = existing(path);
  const bool is_stored = S_ISREG(found.mode) || S_ISDIR(found.mode);
  if ((rights & W_OK) != 0 && is_stored) require_writable(path);
  require((rights & ~rights_to(path, found)) == 0, EACCES);
}

// What has no stored owner, such as a pipe, belongs to the caller.
void file_tree::check_change(
    const std::string& path, const file_status& file, const status_change& what) {
  const credentials& who = caller_();
  if (who.is_root()) return;
  const bool is_stored = file.links != 0 && path.starts_with('/') && volume_of(path).is_writable();
  const file_owner owner = is_stored ? file.owner : who.owner();
  require(owner.user == who.user.effective || !(what.rights || what.user || what.group), EPERM);
  require(what.user.value_or(owner.user) == owner.user, EPERM);
  require(!what.group || what.group == owner.group || who.is_in(*what.group), EPERM);
}

std::vector<std::string> file_tree::list(const std::string& directory) {
  volume& content = volume_of(directory);
  std::vector<std::string> names =
      content.status(directory) ? content.list(directory) : std::vector<std::string>{};
  for (const auto& [path, mounted] : mounts_) {
    if (path != "/" && parent_of(path) == directory)
      names.push_back(path.substr(path.rfind('/') + 1));
  }
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  return names;
}

std::shared_ptr<const std::string> file_tree::hold_directory(const std::string& path) {
  std::erase_if(held_, [](const auto& each) { return each.expired(); });
  auto held = std::make_shared<std::string>(path);
  held_.push_back(held);
  return held;
}

std::shared_ptr<open_file> file_tree::open(const std::string& path, int flags, mode_t rights) {
  const std::optional<file_status> found = status(path);
  if (!found) {
    require((flags & O_CREAT) != 0, ENOENT);
    create(path, S_IFREG | rights);
    return volume_of(path).open(path, flags);
  }
  const int access = flags & O_ACCMODE;
  require((flags & (O_CREAT | O_EXCL)) != (O_CREAT | O_EXCL), EEXIST);
  require((flags & O_DIRECTORY) == 0 || S_ISDIR(found->mode), ENOTDIR);
  if ((flags & O_PATH) != 0) return std::make_shared<open_directory>(*this, path, O_PATH);
  require(!S_ISLNK(found->mode), ELOOP);
  require(!S_ISSOCK(found->mode), ENXIO);
  require(!S_ISDIR(found->mode) || (access == O_RDONLY && (flags & O_CREAT) == 0), EISDIR);
  const bool truncates = (flags & O_TRUNC) != 0 && S_ISREG(found->mode);
  check_access(
      path, (access == O_WRONLY ? 0 : R_OK) | (access == O_RDONLY && !truncates ? 0 : W_OK));
  if (S_ISDIR(found->mode)) return std::make_shared<open_directory>(*this, path, flags);
  std::shared_ptr<open_file> file = volume_of(path).open(path, flags);
  if (truncates) file->truncate(0);
  return file;
}

void file_tree::require_writable(const std::string& path) {
  if (volume_of(path).is_writable()) return;
  refused_change_ = path;
  throw call_error{EROFS};
}

volume& file_tree::volume_to_change(const std::string& path) {
  volume& content = volume_of(path);
  require_writable(path);
  require(!mounts_.contains(path), EBUSY);
  check_access(parent_of(path), W_OK);
  require(content.status(parent_of(path)).has_value(), EROFS);
  return content;
}

void file_tree::create(const std::string& path, mode_t mode, const std::string& target) {
  require(!status(path), EEXIST);
  volume_to_change(path).create(path, {mode, caller_().owner(), target});
}

void file_tree::check_replaceable(const std::string& path, bool is_directory) {
  require(S_ISDIR(existing(path).mode) == is_directory, is_directory ? ENOTDIR : EISDIR);
  require(!is_directory || list(path).empty(), ENOTEMPTY);
}

void file_tree::remove(const std::string& path, bool is_directory) {
  check_replaceable(path, is_directory);
  volume_to_change(path).remove(path);
}

void file_tree::rename(const std::string& from, const std::string& to) {
  require(&volume_of(from) == &volume_of(to), EXDEV);
  const file_status moved = existing(from);
  const std::optional<file_status> replaced = status(to);
  if (replaced && replaced->number == moved.number) return;
  require(!is_within(to, from), EINVAL);
  require(!is_within(from, to), ENOTEMPTY);
  if (replaced) check_replaceable(to, S_ISDIR(moved.mode));
  static_cast<void>(volume_to_change(from));
  volume_to_change(to).rename(from, to);
  follow_rename(from, to);
}

bool file_tree::follow_rename(const std::string& from, const std::string& to) {
  bool has_moved = false;
  for (const std::weak_ptr<std::string>& each : held_) {
    const std::shared_ptr<std::string> path = each.lock();
    if (path == nullptr || !is_within(*path, from)) continue;
    path->replace(0, from.size(), to);
    has_moved = true;
  }
  return has_moved;
}

void file_tree::link(const std::string& existing, const std::string& added) {
  const bool is_directory = S_ISDIR(this->existing(existing).mode);
  require(!status(added), EEXIST);
  require(&volume_of(existing) == &volume_of(added), EXDEV);
  require(!is_directory, EPERM);
  volume_to_change(added).link(existing, added);
}

// NOLINTNEXTLINE(misc-no-recursion): the length of a path bounds it
void file_tree::sync_all(volume& content, const std::string& directory) {
  for (const std::string& name : content.list(directory)) {
    const std::string path = child_of(directory, name);
    const mode_t mode = content.status(path).value_or(file_status{}).mode;
    if (S_ISDIR(mode)) sync_all(content, path);
    if (S_ISREG(mode)) content.open(path, O_RDONLY)->sync();
  }
  content.sync_directory(hold_directory(directory));
}

word open_directory::seek(word offset, int whence) {
  require(whence == SEEK_SET || (whence == SEEK_CUR && offset == 0), EINVAL);
  if (whence == SEEK_SET) position_ = to_size(offset);
  return static_cast<word>(position_);
}

void open_directory::sync() {
  require(may_read(), EBADF);
  if (volume& content = tree_.volume_of(*path_); content.status(*path_))
    content.sync_directory(path_);
}

std::string open_directory::read_entries(word size) {
  require(may_read(), EBADF);
  if (position_ == 0 || names_.empty()) {
    names_ = tree_.list(*path_);
    const std::uint64_t order = tree_.volume_of(*path_).order_of_names();
    const auto rank = [order](const std::string& name) {
      return prng{number_of_path(name) ^ order}.next();
    };
    if (order != 0) std::ranges::stable_sort(names_, {}, rank);
    names_.insert(names_.begin(), {".", ".."});
  }
  std::string records;
  for (; position_ < names_.size(); ++position_) {
    const std::string& name = names_[position_];
    const auto found = tree_.status(
        position_ == 0   ? *path_
        : position_ == 1 ? parent_of(*path_)
                         : child_of(*path_, name));
    if (!found) continue;
    const std::size_t length = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
    if (records.size() + length > to_size(size)) break;
    dirent64 entry{
        found->number,
        static_cast<word>(position_ + 1),
        static_cast<unsigned short>(length),
        static_cast<unsigned char>(IFTODT(found->mode)),
        {}};
    name.copy(entry.d_name, sizeof entry.d_name - 1);
    records += bytes_of(entry).substr(0, length);
  }
  require(!records.empty() || position_ >= names_.size(), EINVAL);
  return records;
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/overlay_volume.hpp"

#include <utility>

namespace atomix::guest {

namespace {

// Returns `path` as if `directory` were the root.
std::string path_below(const std::string& directory, const std::string& path) {
  if (directory == "/") return path;
  return path == directory ? "/" : path.substr(directory.size());
}

}  // namespace

std::string overlay_volume::path_in_lower(const std::string& lower) const {
  return lower == "/" ? top_ : child_of(top_, lower.substr(1));
}

std::optional<std::string> overlay_volume::origin_of(const std::string& path) {
  for (std::string directory = path; directory != top_;) {
    directory = parent_of(directory);
    const std::shared_ptr<sim::file_attributes> nearest = upper_->attributes_of(directory);
    if (nearest == nullptr) continue;
    const std::string rest = path_below(directory, path).substr(1);
    if (nearest->lower.empty() || nearest->copied.contains(rest.substr(0, rest.find('/'))))
      return std::nullopt;
    return child_of(path_in_lower(nearest->lower), rest);
  }
  return path;
}

// Programs that walk a tree fail if the device or number of a directory changes meanwhile.
std::optional<file_status> overlay_volume::status(const std::string& path) {
  std::optional<file_status> found = upper_->status(path);
  if (!found)
    return origin_of(path).and_then([this](const auto& at) { return lower_->status(at); });
  if (!S_ISDIR(found->mode)) return found;
  found->device = host_device;
  if (const std::string& lower = upper_->attributes_of(path)->lower; !lower.empty())
    found->number = lower_->status(path_in_lower(lower)).value_or(*found).number;
  return found;
}

std::string overlay_volume::link_target(const std::string& path) {
  return upper_->status(path) ? upper_->link_target(path)
                              : lower_->link_target(origin_of(path).value_or(path));
}

std::vector<std::string> overlay_volume::list(const std::string& directory) {
  const std::shared_ptr<sim::file_attributes> own = upper_->attributes_of(directory);
  if (own == nullptr) return lower_->list(origin_of(directory).value_or(directory));
  std::vector<std::string> names = upper_->list(directory);
  if (own->lower.empty() || !lower_->status(path_in_lower(own->lower))) return names;
  for (std::string& name : lower_->list(path_in_lower(own->lower)))
    if (!own->copied.contains(name)) names.push_back(std::move(name));
  return names;
}

std::shared_ptr<open_file> overlay_volume::open(const std::string& path, int flags) {
  if ((flags & O_ACCMODE) != O_RDONLY || (flags & O_TRUNC) != 0) copy_up(path);
  return upper_->status(path) ? upper_->open(path, flags)
                              : lower_->open(origin_of(path).value_or(path), flags);
}

// NOLINTNEXTLINE(misc-no-recursion): the length of a path bounds it
void overlay_volume::copy_up(const std::string& path) {
  if (upper_->status(path)) return;
  const std::optional<file_status> found = status(path);
  if (!found) throw call_error{ENOENT};
  if (path != top_) copy_up(parent_of(path));
  const std::string origin = origin_of(path).value_or(path);
  sim::file_attributes attributes{
      0, found->mode & ALLPERMS, found->modified, {}, found->owner.user, found->owner.group};
  std::optional<std::string> content;
  if (S_ISDIR(found->mode)) {
    attributes.lower = path_below(top_, origin);
  } else if (S_ISLNK(found->mode)) {
    attributes.target = lower_->link_target(origin);
    content.emplace();
  } else {
    content = lower_->open(origin, O_RDONLY)->read_at(0, found->size);
  }
  upper_->install(path, std::move(attributes), content);
  if (path != top_)
    upper_->attributes_of(parent_of(path))->copied.insert(path.substr(path.rfind('/') + 1));
}

void overlay_volume::create(const std::string& path, const new_file& made) {
  copy_up(parent_of(path));
  upper_->create(path, made);
}

void overlay_volume::remove(const std::string& path) {
  copy_up(path);
  upper_->remove(path);
}

void overlay_volume::rename(const std::string& from, const std::string& to) {
  copy_up(from);
  copy_up(status(to) ? to : parent_of(to));
  upper_->rename(from, to);
}

void overlay_volume::link(const std::string& existing, const std::string& added) {
  copy_up(existing);
  copy_up(parent_of(added));
  upper_->link(existing, added);
}

void overlay_volume::change(const std::string& path, const status_change& what) {
  require(is_writable(), EROFS);
  copy_up(path);
  upper_->change(path, what);
}

}  // namespace atomix::guest

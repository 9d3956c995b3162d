// SPDX-License-Identifier: Apache-2.0
// Paths, names and directories. The errors have the codes of the POSIX file system.
#include "sim/world/disk/disk.hpp"
#include "sim/world/disk/parts/inode_tree.hpp"
#include "sim/world/disk/parts/write_back.hpp"

#include <utility>

namespace atomix::sim {
namespace {

using enum absl::StatusCode;
using disk_parts::must_be_directory;
using disk_parts::operation_kind;
using disk_parts::parts_of;
using disk_parts::refusal;

bool ends_in_dots(const std::string& path) {
  const std::vector<std::string> parts = parts_of(path);
  return !parts.empty() && (parts.back() == "." || parts.back() == "..");
}

void give_number(disk_parts::inode& node, std::uint64_t& last) {
  if (node.attributes == nullptr) node.attributes = std::make_shared<file_attributes>();
  if (node.attributes->number == 0) node.attributes->number = ++last;
}

}  // namespace

std::optional<file_facts> disk::facts_of(const std::string& path) {
  const inode_ref found = find(root_, path, disk_parts::in_cache);
  if (found == nullptr) return std::nullopt;
  give_number(*found, last_inode_number_);
  return file_facts{found->is_directory, found->cache.size(), found->links, found->attributes};
}

absl::StatusOr<raft::file_id> disk::identify(const std::string& path) {
  const auto at = locate_existing(root_, "inspect", path);
  if (!at.ok()) return at.status();
  give_number(*at->found, last_inode_number_);
  return raft::file_id{.inode = at->found->attributes->number};
}

void disk::add_name(const place& at, const inode_ref& target) {
  if (next_attributes_ != nullptr) target->attributes = std::exchange(next_attributes_, nullptr);
  if (target->links++ == 0) named_bytes_ += target->cache.size();
  target->path = at.path;
  change_names(
      changes_->add({.kind = operation_kind::create, .target = target, .to = at}),
      disk_parts::in_cache);
}

void disk::drop_name(const place& at) {
  change_names(
      changes_->add({.kind = operation_kind::remove, .target = at.found, .from = at}),
      disk_parts::in_cache);
  forget_link(at.found);
}

// A file keeps its space until it has neither a name nor a handle.
void disk::forget_link(const inode_ref& file) {
  if (file->is_directory || --file->links != 0) return;
  named_bytes_ -= file->cache.size();
  std::erase_if(removed_, [](const inode_ref& each) { return each->handles == 0; });
  if (file->handles != 0) removed_.push_back(file);
}

absl::StatusOr<std::unique_ptr<raft::file>> disk::open(
    const std::string& path, raft::open_mode mode) {
  const bool creates = mode == raft::open_mode::create;
  auto at = creates ? locate(root_, "create", path) : locate_existing(root_, "open", path);
  if (!at.ok()) return at.status();
  if (creates && must_be_directory(path))
    return refusal(kUnavailable, "create", path, "it names a directory");
  if (creates && at->found != nullptr)
    return refusal(kAlreadyExists, "create", path, "it exists already");
  if (!creates && at->found->is_directory)
    return refusal(kUnavailable, "open", path, "it is a directory");
  inode_ref file = creates ? std::make_shared<inode>() : at->found;
  if (creates) add_name(*at, file);
  return handle_of(std::move(file), std::move(at->path));
}

absl::Status disk::rename(const std::string& from, const std::string& to) {
  const auto old = locate_existing(root_, "rename", from);
  if (!old.ok()) return old.status();
  const auto next = locate(root_, "rename to", to);
  if (!next.ok()) return next.status();
  const inode_ref& moved = old->found;
  const inode_ref& replaced = next->found;
  if (!moved->is_directory && must_be_directory(to))
    return refusal(kUnavailable, "rename to", to, "it names a directory");
  if (ends_in_dots(from) || ends_in_dots(to))
    return refusal(kUnavailable, "rename", from, "a path ends in dots");
  if (replaced == moved) return absl::OkStatus();
  if (next->path.starts_with(old->path + "/"))
    return refusal(kUnavailable, "rename", from, "the new name is inside it");
  const bool holds_old = old->path.starts_with(next->path + "/");
  if (replaced != nullptr && replaced->is_directory != moved->is_directory && !holds_old) {
    return refusal(
        kUnavailable, "rename to", to, "a file and a directory cannot replace each other");
  }
  if (replaced != nullptr && !replaced->entries.empty())
    return refusal(kFailedPrecondition, "rename to", to, "that directory is not empty");
  moved->path = next->path;
  change_names(
      changes_->add({.kind = operation_kind::rename, .target = moved, .from = *old, .to = *next}),
      disk_parts::in_cache);
  if (replaced != nullptr) forget_link(replaced);
  lost_.erase(next->path);
  if (auto sectors = lost_.extract(old->path)) lost_[next->path] = std::move(sectors.mapped());
  return absl::OkStatus();
}

absl::Status disk::link(const std::string& existing, const std::string& added) {
  const auto old = locate_existing(root_, "link", existing);
  if (!old.ok()) return old.status();
  const auto next = locate(root_, "create", added);
  if (!next.ok()) return next.status();
  if (next->found != nullptr) return refusal(kAlreadyExists, "create", added, "it exists already");
  if (must_be_directory(added)) return refusal(kNotFound, "create", added, "it names a directory");
  if (old->found->is_directory)
    return refusal(kPermissionDenied, "link", existing, "it is a directory");
  add_name(*next, old->found);
  return absl::OkStatus();
}

absl::Status disk::remove(const std::string& path) {
  const auto at = locate_existing(root_, "remove", path);
  if (!at.ok()) return at.status();
  if (at->found->is_directory)
    return refusal(kUnavailable, "remove", path, "it is a directory; use remove_directory");
  drop_name(*at);
  lost_.erase(at->path);
  return absl::OkStatus();
}

absl::Status disk::remove_directory(const std::string& directory) {
  const auto at = locate_directory(root_, "remove", directory);
  if (!at.ok()) return at.status();
  if (at->directory == nullptr) return refusal(kUnavailable, "remove", directory, "it is the root");
  if (ends_in_dots(directory)) return refusal(kUnavailable, "remove", directory, "it ends in dots");
  if (!at->found->entries.empty())
    return refusal(kFailedPrecondition, "remove", directory, "it is not empty");
  drop_name(*at);
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> disk::list(const std::string& directory) {
  const auto at = locate_directory(root_, "list", directory);
  if (!at.ok()) return at.status();
  std::vector<std::string> found;
  found.reserve(at->found->entries.size());
  for (const auto& [name, each] : at->found->entries)
    found.push_back(name);
  return found;
}

absl::Status disk::make_directory(const std::string& directory) {
  if (directory.empty()) return locate(root_, "create", directory).status();
  std::string path;
  for (const std::string& part : parts_of(directory)) {
    const auto at = locate(root_, "create the directory", path.append("/").append(part) + "/");
    if (!at.ok()) return at.status();
    if (at->found != nullptr) continue;
    const auto made = std::make_shared<inode>();
    made->is_directory = true;
    add_name(*at, made);
  }
  return absl::OkStatus();
}

}  // namespace atomix::sim

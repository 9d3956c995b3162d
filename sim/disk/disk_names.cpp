// SPDX-License-Identifier: Apache-2.0
// Paths, names and folders. The errors have the codes of the POSIX file system.
#include "sim/disk/disk_operation.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>

#include <utility>

namespace atomix::sim {
namespace {

using enum absl::StatusCode;

absl::Status refusal(
    absl::StatusCode code, const char* verb, const std::string& path, const char* cause) {
  return {code, absl::StrFormat("Cannot %s %s: %s.", verb, path, cause)};
}

std::vector<std::string> parts_of(const std::string& path) {
  return absl::StrSplit(path, '/', absl::SkipEmpty());
}

bool must_be_folder(const std::string& path) {
  return path.ends_with('/');
}

bool ends_in_dots(const std::string& path) {
  const std::vector<std::string> parts = parts_of(path);
  return !parts.empty() && (parts.back() == "." || parts.back() == "..");
}

}  // namespace

// NOLINTNEXTLINE(misc-no-recursion): the path of a parent has no ".."
absl::StatusOr<disk::place> disk::locate(const char* verb, const std::string& path) const {
  if (path.empty()) return refusal(kNotFound, verb, "a file", "the path is empty");
  constexpr std::size_t name_bytes_max = 255;
  place at{.found = root_};
  for (const std::string& part : parts_of(path)) {
    if (at.found == nullptr) return refusal(kNotFound, verb, path, "its directory does not exist");
    if (!at.found->is_folder)
      return refusal(kUnavailable, verb, path, "a part of it is no directory");
    if (part.size() > name_bytes_max)
      return refusal(kInvalidArgument, verb, path, "a name has more than 255 bytes");
    if (part == "..") at = *locate(verb, at.path.substr(0, at.path.rfind('/')) + "/");
    if (part == "." || part == "..") continue;
    at.folder = std::move(at.found);
    at.path.append("/").append(part);
    const auto entry = at.folder->entries.find(part);
    at.found = entry == at.folder->entries.end() ? nullptr : entry->second;
  }
  if (at.found != nullptr && !at.found->is_folder && must_be_folder(path))
    return refusal(kUnavailable, verb, path, "it is no directory");
  return at;
}

absl::StatusOr<disk::place> disk::locate_existing(const char* verb, const std::string& path) const {
  auto at = locate(verb, path);
  if (at.ok() && at->found == nullptr) return refusal(kNotFound, verb, path, "it does not exist");
  return at;
}

absl::StatusOr<disk::place> disk::locate_folder(const char* verb, const std::string& path) const {
  return locate_existing(verb, path.empty() ? path : path + "/");
}

disk::inode_ref disk::find(const std::string& path, view in) const {
  inode_ref found = root_;
  for (const std::string& part : parts_of(path)) {
    const names& entries = (*found).*in;
    const auto entry = entries.find(part);
    if (entry == entries.end()) return nullptr;
    found = inode_ref{entry->second};
  }
  return found;
}

disk::names disk::walk(view in) const {
  names all;
  std::vector<std::pair<std::string, const inode*>> folders{{"", root_.get()}};
  while (!folders.empty()) {
    const auto [path, folder] = std::move(folders.back());
    folders.pop_back();
    for (const auto& [name, each] : folder->*in) {
      const auto added = all.emplace(std::string{path}.append("/").append(name), each).first;
      if (each->is_folder) folders.emplace_back(added->first, each.get());
    }
  }
  return all;
}

void disk::apply(const operation& change, view in) {
  if (change.from.folder != nullptr)
    ((*change.from.folder).*in).erase(std::string{change.from.name()});
  if (change.to.folder != nullptr)
    ((*change.to.folder).*in)[std::string{change.to.name()}] = change.target;
}

std::optional<file_facts> disk::facts_of(const std::string& path) {
  const inode_ref found = find(path, &inode::entries);
  if (found == nullptr) return std::nullopt;
  if (found->attributes == nullptr) found->attributes = std::make_shared<file_attributes>();
  if (found->attributes->number == 0) found->attributes->number = ++last_inode_number_;
  return file_facts{found->is_folder, found->cache.size(), found->links, found->attributes};
}

void disk::add_name(const place& at, const inode_ref& target) {
  if (next_attributes_ != nullptr) target->attributes = std::exchange(next_attributes_, nullptr);
  if (target->links++ == 0) named_bytes_ += target->cache.size();
  target->path = at.path;
  note({.kind = operation_kind::create, .target = target, .to = at});
  apply(in_flight_.back(), &inode::entries);
}

void disk::drop_name(const place& at) {
  note({.kind = operation_kind::remove, .target = at.found, .from = at});
  apply(in_flight_.back(), &inode::entries);
  forget_link(at.found);
}

// A file keeps its space until it has neither a name nor a handle.
void disk::forget_link(const inode_ref& file) {
  if (file->is_folder || --file->links != 0) return;
  named_bytes_ -= file->cache.size();
  std::erase_if(removed_, [](const inode_ref& each) { return each->handles == 0; });
  if (file->handles != 0) removed_.push_back(file);
}

absl::StatusOr<std::unique_ptr<raft::file>> disk::open(
    const std::string& path, raft::open_mode mode) {
  const bool creates = mode == raft::open_mode::create;
  auto at = creates ? locate("create", path) : locate_existing("open", path);
  if (!at.ok()) return at.status();
  if (creates && must_be_folder(path))
    return refusal(kUnavailable, "create", path, "it names a directory");
  if (creates && at->found != nullptr)
    return refusal(kAlreadyExists, "create", path, "it exists already");
  if (!creates && at->found->is_folder)
    return refusal(kUnavailable, "open", path, "it is a directory");
  inode_ref file = creates ? std::make_shared<inode>() : at->found;
  if (creates) add_name(*at, file);
  return handle_of(std::move(file), std::move(at->path));
}

absl::Status disk::rename(const std::string& from, const std::string& to) {
  const auto old = locate_existing("rename", from);
  if (!old.ok()) return old.status();
  const auto next = locate("rename to", to);
  if (!next.ok()) return next.status();
  const inode_ref& moved = old->found;
  const inode_ref& replaced = next->found;
  if (!moved->is_folder && must_be_folder(to))
    return refusal(kUnavailable, "rename to", to, "it names a directory");
  if (ends_in_dots(from) || ends_in_dots(to))
    return refusal(kUnavailable, "rename", from, "a path ends in dots");
  if (replaced == moved) return absl::OkStatus();
  if (next->path.starts_with(old->path + "/"))
    return refusal(kUnavailable, "rename", from, "the new name is inside it");
  const bool holds_old = old->path.starts_with(next->path + "/");
  if (replaced != nullptr && replaced->is_folder != moved->is_folder && !holds_old) {
    return refusal(
        kUnavailable, "rename to", to, "a file and a directory cannot replace each other");
  }
  if (replaced != nullptr && !replaced->entries.empty())
    return refusal(kFailedPrecondition, "rename to", to, "that directory is not empty");
  moved->path = next->path;
  note({.kind = operation_kind::rename, .target = moved, .from = *old, .to = *next});
  apply(in_flight_.back(), &inode::entries);
  if (replaced != nullptr) forget_link(replaced);
  return absl::OkStatus();
}

absl::Status disk::link(const std::string& existing, const std::string& added) {
  const auto old = locate_existing("link", existing);
  if (!old.ok()) return old.status();
  const auto next = locate("create", added);
  if (!next.ok()) return next.status();
  if (next->found != nullptr) return refusal(kAlreadyExists, "create", added, "it exists already");
  if (must_be_folder(added)) return refusal(kNotFound, "create", added, "it names a directory");
  if (old->found->is_folder)
    return refusal(kPermissionDenied, "link", existing, "it is a directory");
  add_name(*next, old->found);
  return absl::OkStatus();
}

absl::Status disk::remove(const std::string& path) {
  const auto at = locate_existing("remove", path);
  if (!at.ok()) return at.status();
  if (at->found->is_folder)
    return refusal(kUnavailable, "remove", path, "it is a directory; use remove_directory");
  drop_name(*at);
  return absl::OkStatus();
}

absl::Status disk::remove_directory(const std::string& directory) {
  const auto at = locate_folder("remove", directory);
  if (!at.ok()) return at.status();
  if (at->folder == nullptr) return refusal(kUnavailable, "remove", directory, "it is the root");
  if (ends_in_dots(directory)) return refusal(kUnavailable, "remove", directory, "it ends in dots");
  if (!at->found->entries.empty())
    return refusal(kFailedPrecondition, "remove", directory, "it is not empty");
  drop_name(*at);
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> disk::list(const std::string& directory) {
  const auto at = locate_folder("list", directory);
  if (!at.ok()) return at.status();
  std::vector<std::string> found;
  found.reserve(at->found->entries.size());
  for (const auto& [name, each] : at->found->entries)
    found.push_back(name);
  return found;
}

absl::Status disk::make_directory(const std::string& directory) {
  if (directory.empty()) return locate("create", directory).status();
  std::string path;
  for (const std::string& part : parts_of(directory)) {
    const auto at = locate("create the directory", path.append("/").append(part) + "/");
    if (!at.ok()) return at.status();
    if (at->found != nullptr) continue;
    const auto folder = std::make_shared<inode>();
    folder->is_folder = true;
    add_name(*at, folder);
    if (model_ != disk_model::posix_with_durable_folders) continue;
    apply(in_flight_.back(), &inode::durable_entries);
    in_flight_.pop_back();
    ++media_version_;
  }
  return absl::OkStatus();
}

}  // namespace atomix::sim

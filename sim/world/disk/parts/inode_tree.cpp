// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/parts/inode_tree.hpp"

#include "sim/world/disk/disk.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>

#include <map>
#include <memory>
#include <utility>

namespace atomix::sim::disk_parts {

absl::Status refusal(
    absl::StatusCode code, const char* verb, const std::string& path, const char* cause) {
  return {code, absl::StrFormat("Cannot %s %s: %s.", verb, path, cause)};
}

std::vector<std::string> parts_of(const std::string& path) {
  return absl::StrSplit(path, '/', absl::SkipEmpty());
}

// NOLINTNEXTLINE(misc-no-recursion): the path of a parent has no ".."
absl::StatusOr<place> locate(const inode_ref& root, const char* verb, const std::string& path) {
  using enum absl::StatusCode;
  if (path.empty()) return refusal(kNotFound, verb, "a file", "the path is empty");
  constexpr std::size_t name_bytes_max = 255;
  place at{.found = root};
  for (const std::string& part : parts_of(path)) {
    if (at.found == nullptr) return refusal(kNotFound, verb, path, "its directory does not exist");
    if (!at.found->is_directory)
      return refusal(kUnavailable, verb, path, "a part of it is no directory");
    if (part.size() > name_bytes_max)
      return refusal(kInvalidArgument, verb, path, "a name has more than 255 bytes");
    if (part == "..") at = *locate(root, verb, at.path.substr(0, at.path.rfind('/')) + "/");
    if (part == "." || part == "..") continue;
    at.directory = std::move(at.found);
    at.path.append("/").append(part);
    const auto entry = at.directory->entries.find(part);
    at.found = entry == at.directory->entries.end() ? nullptr : entry->second;
  }
  if (at.found != nullptr && !at.found->is_directory && must_be_directory(path))
    return refusal(kUnavailable, verb, path, "it is no directory");
  return at;
}

absl::StatusOr<place> locate_existing(
    const inode_ref& root, const char* verb, const std::string& path) {
  auto at = locate(root, verb, path);
  if (at.ok() && at->found == nullptr)
    return refusal(absl::StatusCode::kNotFound, verb, path, "it does not exist");
  return at;
}

absl::StatusOr<place> locate_directory(
    const inode_ref& root, const char* verb, const std::string& path) {
  return locate_existing(root, verb, path.empty() ? path : path + "/");
}

inode_ref find(const inode_ref& root, const std::string& path, view in) {
  inode_ref found = root;
  for (const std::string& part : parts_of(path)) {
    const names& entries = (*found).*in;
    const auto entry = entries.find(part);
    if (entry == entries.end()) return nullptr;
    found = inode_ref{entry->second};
  }
  return found;
}

names walk(const inode_ref& root, view in) {
  names all;
  std::vector<std::pair<std::string, const inode*>> directories{{"", root.get()}};
  while (!directories.empty()) {
    const auto [path, directory] = std::move(directories.back());
    directories.pop_back();
    for (const auto& [name, each] : directory->*in) {
      const auto added = all.emplace(std::string{path}.append("/").append(name), each).first;
      if (each->is_directory) directories.emplace_back(added->first, each.get());
    }
  }
  return all;
}

void change_names(const operation& change, view in) {
  if (change.from.directory != nullptr)
    ((*change.from.directory).*in).erase(std::string{change.from.name()});
  if (change.to.directory != nullptr)
    ((*change.to.directory).*in)[std::string{change.to.name()}] = change.target;
}

std::uint64_t recount_links(const inode_ref& root) {
  const names all = walk(root, in_cache);
  for (const auto& [path, each] : all)
    each->links = 0;
  std::uint64_t bytes = 0;
  for (const auto& [path, each] : all) {
    if (each->links++ == 0) bytes += each->cache.size();
    each->path = path;
  }
  return bytes;
}

inode_ref durable_copy(const inode_ref& root, view in, bool keeps_corruption) {
  auto copy = std::make_shared<inode>();
  std::map<const inode*, inode_ref> twins;  // only looked up: the order does not matter
  for (std::vector left{std::pair{root, copy}}; !left.empty();) {
    const auto [original, twin] = std::move(left.back());
    left.pop_back();
    twin->is_directory = original->is_directory;
    twin->attributes = original->attributes;
    twin->cache = twin->media = in == in_cache ? original->cache : original->media;
    if (keeps_corruption) twin->corruption = original->corruption;
    for (const auto& [name, each] : (*original).*in) {
      inode_ref& known = twins[each.get()];
      if (known == nullptr) left.emplace_back(each, known = std::make_shared<inode>());
      twin->entries[name] = twin->durable_entries[name] = known;
    }
  }
  return copy;
}

void replace_by_copies(std::vector<inode_ref*> references) {
  std::map<const inode*, inode_ref> twins{{nullptr, nullptr}};  // only looked up
  while (!references.empty()) {
    inode_ref& original = *references.back();
    references.pop_back();
    const auto [twin, is_new] = twins.try_emplace(original.get());
    if (is_new) twin->second = std::make_shared<inode>(*original);
    original = twin->second;
    if (!is_new) continue;
    original->handles = 0;
    if (original->attributes != nullptr)
      original->attributes = std::make_shared<file_attributes>(*original->attributes);
    for (names* entries : {&original->entries, &original->durable_entries}) {
      for (auto& [name, each] : *entries)
        references.push_back(&each);
    }
  }
}

}  // namespace atomix::sim::disk_parts

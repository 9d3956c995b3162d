// SPDX-License-Identifier: Apache-2.0
/// \file Finds, lists and copies the inodes below a root. Errors have the codes of the POSIX file
/// system.
#pragma once

#include "sim/world/disk/parts/inode.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::sim::disk_parts {

/// The names of directories as processes see them, or as the media hold them.
using view = names inode::*;
inline constexpr view in_cache = &inode::entries;
inline constexpr view on_media = &inode::durable_entries;

/// Returns the error "Cannot VERB PATH: CAUSE."
[[nodiscard]] absl::Status refusal(
    absl::StatusCode code, const char* verb, const std::string& path, const char* cause);
[[nodiscard]] std::vector<std::string> parts_of(const std::string& path);
[[nodiscard]] inline bool must_be_directory(const std::string& path) {
  return path.ends_with('/');
}

/// Looks a path up in the cache. Its last name need not exist. `verb` is for the error.
[[nodiscard]] absl::StatusOr<place> locate(
    const inode_ref& root, const char* verb, const std::string& path);
[[nodiscard]] absl::StatusOr<place> locate_existing(
    const inode_ref& root, const char* verb, const std::string& path);
[[nodiscard]] absl::StatusOr<place> locate_directory(
    const inode_ref& root, const char* verb, const std::string& path);
/// Null if there is no such name. Requires: the path has no "." and no "..".
[[nodiscard]] inode_ref find(const inode_ref& root, const std::string& path, view in);
/// Returns all files and directories, by path.
[[nodiscard]] names walk(const inode_ref& root, view in);

/// Takes away and gives the names that `change` does.
void change_names(const operation& change, view in);
/// Sets `links` and `path` of all inodes. Returns the total size of the files.
[[nodiscard]] std::uint64_t recount_links(const inode_ref& root);

/// Returns the root of a copy in which everything is durable. Copies share pages until one writes.
[[nodiscard]] inode_ref durable_copy(const inode_ref& root, view in, bool keeps_corruption);
/// Points each reference to a copy of its inode, and so all that it leads to. Nothing is open in
/// the copy.
void replace_by_copies(std::vector<inode_ref*> references);

}  // namespace atomix::sim::disk_parts

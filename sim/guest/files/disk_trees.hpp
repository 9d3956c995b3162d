// SPDX-License-Identifier: Apache-2.0
/// \file Work on a simulated disk that no guest does, and that takes no time.
#pragma once

#include "sim/world/disk/disk.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

/// Makes a directory if there is no `content`, and else a file whose content is synced. An error
/// leaves no file.
absl::Status store_file(
    sim::disk& to,
    const std::string& path,
    sim::file_attributes attributes,
    const std::optional<std::string>& content);
/// Copies a file or a directory with all that is in it, and syncs the copies.
void copy_tree(sim::disk& from, sim::disk& to, const std::string& path);
[[nodiscard]] std::vector<std::string> paths_on(sim::disk& disk);
/// Makes the changes of all files and names durable, up to a result of `disk::last_change`.
void sync_disk(sim::disk& disk, std::uint64_t last_change = sim::sync_scope::no_limit);

}  // namespace atomix::guest

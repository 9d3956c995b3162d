// SPDX-License-Identifier: Apache-2.0
/// \file A `snapshot.db` of etcd 3.4 or later as the source of an import.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "tools/cli/import/etcd_source.hpp"

namespace atomix::tools::etcd_import {

/// Whether `path` is a regular file that begins like a snapshot.
[[nodiscard]] bool is_snapshot_file(const std::string& path);

/// Checks the whole file, and keeps its keys in memory; the values stay in the file.
[[nodiscard]] absl::StatusOr<std::unique_ptr<etcd_source>> open_snapshot_file(
    const std::string& path);

/// Like `open_snapshot_file`, for its content. `owner` keeps that alive. An error is only a clause.
[[nodiscard]] absl::StatusOr<std::unique_ptr<etcd_source>> read_snapshot(
    std::string_view bytes, std::shared_ptr<const void> owner);

}  // namespace atomix::tools::etcd_import

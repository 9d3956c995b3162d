// SPDX-License-Identifier: Apache-2.0
/// \file A file system that passes all calls on, and reports each.
#pragma once

#include "raft/storage/file_system.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace atomix::sim {

/// A call that has been carried out. Its references are valid while it is reported.
struct file_call {
  enum class effect : std::uint8_t { none, data, name, sync };

  const char* verb = "";
  effect does = effect::none;
  const std::string& path;
  const std::string* to = nullptr;  ///< the new name of a rename or link
  std::optional<std::uint64_t> bytes = {};
  std::optional<std::uint64_t> offset = {};
  absl::Status result = {};

  /// How likely a crash is to fall into this call. Storage engines go wrong at syncs and at changes
  /// of names, and right after them.
  [[nodiscard]] std::uint64_t weight(effect before) const {
    if (does >= effect::name || before >= effect::name) return 8;
    return does == effect::data ? 2 : 1;
  }
  /// Returns a text such as "write /files/log, 120 bytes at 4096".
  [[nodiscard]] std::string words() const;
};

struct file_watcher {
  std::function<bool()> is_alive;                 ///< false: calls are refused
  std::function<void(const file_call&)> on_call;  ///< after each call that was passed on
};

/// `files` outlives the result, and the files that it opens.
[[nodiscard]] std::unique_ptr<raft::file_system> watch_files(
    raft::file_system& files, file_watcher watcher);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file A virtual file system for SQLite on `context::files`. It serves one connection at a time,
/// and no temporary files.
#pragma once

#include "actors/program/context.hpp"

#include <sqlite3.h>

namespace sqlite_in_simulator {

class files_vfs {
 public:
  /// Registers itself as SQLite's default. `node` outlives it.
  explicit files_vfs(atomix::context& node);
  files_vfs(const files_vfs&) = delete;
  files_vfs& operator=(const files_vfs&) = delete;
  ~files_vfs() { sqlite3_vfs_unregister(&vfs_); }

 private:
  sqlite3_vfs vfs_{};
};

}  // namespace sqlite_in_simulator

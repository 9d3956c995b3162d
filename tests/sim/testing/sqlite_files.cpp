// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/testing/sqlite_files.hpp"

#include "raft/storage/file_system.hpp"

#include <algorithm>
#include <cstring>
#include <memory>
#include <new>

namespace sqlite_in_simulator {
namespace {

using atomix::raft::open_mode;

struct open_file : sqlite3_file {
  atomix::context* node = nullptr;
  std::unique_ptr<atomix::raft::file> file;
  bool has_new_name = false;  // as on Unix, the first sync of a journal also syncs its directory
};

open_file& own(sqlite3_file* file) {
  return *static_cast<open_file*>(file);
}
atomix::context& node_of(sqlite3_vfs* vfs) {
  return *static_cast<atomix::context*>(vfs->pAppData);
}
int code_of(const absl::Status& done) {
  if (done.ok()) return SQLITE_OK;
  return absl::IsResourceExhausted(done) ? SQLITE_FULL : SQLITE_IOERR;
}
std::uint64_t place(sqlite3_int64 offset) {
  return static_cast<std::uint64_t>(offset);
}

int read_file(sqlite3_file* file, void* out, int count, sqlite3_int64 offset) {
  const auto size = static_cast<std::size_t>(count);
  const auto bytes = own(file).file->read(place(offset), size);
  if (!bytes.ok()) return SQLITE_IOERR_READ;
  std::memset(out, 0, size);
  return bytes->copy(static_cast<char*>(out), size) == size ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
}

int sync_file(sqlite3_file* file, int /*flags*/) {
  open_file& it = own(file);
  absl::Status done = it.file->sync();
  if (done.ok() && std::exchange(it.has_new_name, false))
    done = it.node->files().sync_directory(it.node->directory());
  return code_of(done);
}

sqlite3_io_methods file_methods() {
  sqlite3_io_methods m{};
  m.iVersion = 1;
  m.xClose = [](sqlite3_file* file) {
    std::destroy_at(&own(file));
    return SQLITE_OK;
  };
  m.xRead = read_file;
  m.xWrite = [](sqlite3_file* file, const void* bytes, int count, sqlite3_int64 offset) {
    return code_of(own(file).file->write(
        place(offset), {static_cast<const char*>(bytes), static_cast<std::size_t>(count)}));
  };
  m.xTruncate = [](sqlite3_file* file, sqlite3_int64 size) {
    return code_of(own(file).file->truncate(place(size)));
  };
  m.xSync = sync_file;
  m.xFileSize = [](sqlite3_file* file, sqlite3_int64* out) {
    const auto size = own(file).file->size();
    *out = static_cast<sqlite3_int64>(size.value_or(0));
    return code_of(size.status());
  };
  m.xLock = m.xUnlock = [](sqlite3_file*, int) {
    return SQLITE_OK;
  };
  m.xCheckReservedLock = [](sqlite3_file*, int* is_locked) {
    *is_locked = 0;
    return SQLITE_OK;
  };
  m.xFileControl = [](sqlite3_file*, int, void*) {
    return SQLITE_NOTFOUND;
  };
  m.xSectorSize = [](sqlite3_file*) {
    return 512;
  };
  m.xDeviceCharacteristics = [](sqlite3_file*) {
    return 0;
  };
  return m;
}

int open_path(sqlite3_vfs* vfs, const char* path, sqlite3_file* out, int flags, int* out_flags) {
  static const sqlite3_io_methods methods = file_methods();
  out->pMethods = nullptr;
  if (path == nullptr) return SQLITE_CANTOPEN;
  atomix::context& node = node_of(vfs);
  const bool may_create = (flags & SQLITE_OPEN_CREATE) != 0;
  auto file = node.files().open(path, open_mode::existing);
  if (may_create && absl::IsNotFound(file.status()))
    file = node.files().open(path, open_mode::create);
  if (!file.ok()) return SQLITE_CANTOPEN;
  new (out) open_file{
      {&methods}, &node, *std::move(file), may_create && (flags & SQLITE_OPEN_MAIN_JOURNAL) != 0};
  if (out_flags != nullptr) *out_flags = flags;
  return SQLITE_OK;
}

}  // namespace

files_vfs::files_vfs(atomix::context& node) {
  vfs_.iVersion = 1;
  vfs_.szOsFile = sizeof(open_file);
  vfs_.mxPathname = 256;
  vfs_.zName = "atomix";
  vfs_.pAppData = &node;
  vfs_.xOpen = open_path;
  vfs_.xDelete = [](sqlite3_vfs* vfs, const char* path, int syncs) {
    atomix::context& c = node_of(vfs);
    const absl::Status removed = c.files().remove(path);
    return code_of(removed.ok() && syncs != 0 ? c.files().sync_directory(c.directory()) : removed);
  };
  vfs_.xAccess = [](sqlite3_vfs* vfs, const char* path, int, int* exists) {
    const auto file = node_of(vfs).files().open(path, open_mode::existing);
    *exists = file.ok() && (*file)->size().value_or(0) != 0 ? 1 : 0;
    return SQLITE_OK;
  };
  vfs_.xFullPathname = [](sqlite3_vfs*, const char* path, int size, char* out) {
    sqlite3_snprintf(size, out, "%s", path);
    return SQLITE_OK;
  };
  vfs_.xRandomness = [](sqlite3_vfs* vfs, int size, char* out) {
    std::generate_n(out, size, [vfs] { return static_cast<char>(node_of(vfs).random().next()); });
    return size;
  };
  sqlite3_vfs_register(&vfs_, 1);
  sqlite3_randomness(0, nullptr);  // its generator is static, and would outlive a crash
}

}  // namespace sqlite_in_simulator

// SPDX-License-Identifier: Apache-2.0
/// \file What a descriptor of a guest refers to. All functions throw `call_error`.
#pragma once

#include "sim/guest/base/call_error.hpp"
#include "sim/guest/base/credentials.hpp"
#include "sim/guest/base/guest_clock.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

/// The time of the files whose real time would differ between hosts.
inline constexpr moment fixed_file_time = 1'500'000'000 * second;

struct file_status {
  mode_t mode = 0;  ///< with the kind of file
  std::uint64_t device = 0;
  std::uint64_t number = 0;
  word size = 0;
  std::uint64_t links = 1;
  moment modified = fixed_file_time;
  file_owner owner = {};
};

/// What `chmod`, `utimensat` and `chown` change.
struct status_change {
  std::optional<mode_t> rights = {};
  std::optional<moment> modified = {};
  std::optional<uid_t> user = {};
  std::optional<gid_t> group = {};
};

/// Bytes that guests can map. A real file holds them.
class memory_object {
 public:
  memory_object() = default;
  memory_object(const memory_object&) = delete;
  memory_object& operator=(const memory_object&) = delete;
  virtual ~memory_object() = default;

  [[nodiscard]] virtual int descriptor() = 0;
  /// From now on a guest may change the bytes without a system call.
  virtual void expect_writes() {}
  /// Makes the bytes from `begin` to `end` durable.
  virtual void sync_range(word /*begin*/, word /*end*/) {}
};

class open_file {
 public:
  /// `flags` are those of `open`. `path` is what /proc shows.
  open_file(int flags, std::string path)
      : flags_(flags & ~(O_CLOEXEC | O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC)),
        path_(std::move(path)) {}
  open_file(const open_file&) = delete;
  open_file& operator=(const open_file&) = delete;
  virtual ~open_file() = default;

  [[nodiscard]] int flags() const { return flags_; }
  void set_flags(int flags) {
    constexpr int changeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
    flags_ = (flags_ & ~changeable) | (flags & changeable);
  }
  [[nodiscard]] bool may_read() const {
    return (flags_ & O_ACCMODE) != O_WRONLY && (flags_ & O_PATH) == 0;
  }
  [[nodiscard]] bool may_write() const { return (flags_ & O_ACCMODE) != O_RDONLY; }
  [[nodiscard]] virtual const std::string& path() const { return path_; }
  [[nodiscard]] virtual file_status status() const { return {S_IRUSR | S_IWUSR}; }

  /// These two return nothing if the caller must wait. A write may take only a part.
  [[nodiscard]] virtual std::optional<std::string> read(word /*size*/) { throw call_error{EINVAL}; }
  [[nodiscard]] virtual std::optional<word> write(std::string_view /*bytes*/) {
    throw call_error{EINVAL};
  }
  /// How long a read or a write waits before it fails with EAGAIN.
  [[nodiscard]] virtual moment time_limit(bool /*of_reads*/) const { return never; }
  /// What `poll` shows.
  [[nodiscard]] virtual int events() const { return POLLIN | POLLOUT; }
  /// A number that grows with each event. Absent if `epoll` refuses the file.
  [[nodiscard]] virtual std::optional<std::uint64_t> edges() const { return std::nullopt; }
  [[nodiscard]] virtual word bytes_to_read() const { throw call_error{ENOTTY}; }
  [[nodiscard]] virtual bool is_terminal() const { return false; }

  virtual word seek(word /*offset*/, int /*whence*/) { throw call_error{ESPIPE}; }
  [[nodiscard]] virtual std::string read_at(word /*offset*/, word /*size*/) {
    throw call_error{ESPIPE};
  }
  /// Returns how many bytes it has taken.
  [[nodiscard]] virtual word write_at(word /*offset*/, std::string_view /*bytes*/) {
    throw call_error{ESPIPE};
  }
  virtual void truncate(word /*size*/) { throw call_error{EINVAL}; }
  virtual void sync() { throw call_error{EINVAL}; }
  /// Syncs what `O_DSYNC` would have.
  virtual void sync_last_write() {}
  /// Pipes, sockets and devices accept a change, and keep their status.
  virtual void change(const status_change& /*what*/) {}
  [[nodiscard]] virtual std::shared_ptr<memory_object> memory() { throw call_error{ENODEV}; }
  /// Opens a file without a name again, as /proc/self/fd does. Null: this object is shared instead.
  [[nodiscard]] virtual std::shared_ptr<open_file> reopen(int /*flags*/) { return nullptr; }

 private:
  int flags_;
  std::string path_;
};

/// A file with a position. Subclasses give `status`, `read_at` and `write_at`.
class regular_file : public open_file {
 public:
  using open_file::open_file;

  std::optional<std::string> read(word size) final {
    std::string bytes = read_at(position_, size);
    position_ += std::ssize(bytes);
    return bytes;
  }
  std::optional<word> write(std::string_view bytes) final {
    if ((flags() & O_APPEND) != 0) position_ = status().size;
    const word count = write_at(position_, bytes);
    position_ += count;
    return count;
  }
  [[nodiscard]] word bytes_to_read() const final { return status().size - position_; }
  void sync() override {}
  void change(const status_change& /*what*/) override { throw call_error{EROFS}; }
  word seek(word offset, int whence) final {
    require(whence >= SEEK_SET && whence <= SEEK_HOLE && offset < never, EINVAL);
    const word size = status().size;
    require(whence < SEEK_DATA || (offset >= 0 && offset < size), ENXIO);
    const std::array targets{offset, position_ + offset, size + offset, offset, size};
    require(targets.at(to_size(whence)) >= 0, EINVAL);
    return position_ = targets.at(to_size(whence));
  }

 private:
  word position_ = 0;
};

}  // namespace atomix::guest

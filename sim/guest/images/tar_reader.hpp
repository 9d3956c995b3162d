// SPDX-License-Identifier: Apache-2.0
/// \file Reads a tar file, which may be compressed, with libarchive.
#pragma once

#include "sim/guest/base/credentials.hpp"
#include "sim/guest/images/sha256.hpp"

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct archive;

namespace atomix::guest {

struct tar_entry {
  std::string path;
  mode_t mode = 0;
  std::int64_t modified_s = 0;
  std::uint64_t size = 0;  ///< with the holes of a sparse file
  std::string target;      ///< of a symbolic link
  std::string same_file;   ///< not empty: the entry is a hard link to this path
  file_owner owner;
};

struct tar_piece {
  std::int64_t offset = 0;
  std::string_view bytes;
};

/// All functions throw `runtime_error`.
class tar_reader {
 public:
  /// Errors call the file `subject`.
  tar_reader(const std::string& path, std::string subject);
  tar_reader(const tar_reader&) = delete;
  tar_reader& operator=(const tar_reader&) = delete;

  /// Returns nothing at the end of the file.
  [[nodiscard]] std::optional<tar_entry> next();
  /// Returns the next bytes of that entry, until the next call; nothing at its end. Skips holes.
  [[nodiscard]] std::optional<tar_piece> read();
  /// Reads the rest, and returns the SHA-256 of the uncompressed file, in hexadecimal digits.
  [[nodiscard]] std::string finish();

 private:
  /// Returns the size of the next uncompressed bytes in `plain_`, or -1. Some tools omit the
  /// padding and the end of a tar file, so it adds those.
  [[nodiscard]] ssize_t fill_plain();
  [[noreturn]] void refuse() const;

  std::string subject_;
  std::shared_ptr<archive> compressed_;
  std::string plain_;
  std::uint64_t plain_bytes_ = 0;
  sha256 plain_sum_;
  bool has_plain_bytes_ = true;
  bool is_padded_ = false;
  std::shared_ptr<archive> archive_;  // reads `plain_`
};

}  // namespace atomix::guest

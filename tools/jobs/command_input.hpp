// SPDX-License-Identifier: Apache-2.0
/// \file Bytes for the standard input of a command, and those that it prints.
#pragma once

#include <string>

namespace atomix::tools {

/// A file without a name; closed by its end.
class unnamed_file {
 public:
  /// With `content`, read from its start. `is_open` is false if there is no memory for it.
  explicit unnamed_file(const std::string& content = {});
  unnamed_file(const unnamed_file&) = delete;
  unnamed_file& operator=(const unnamed_file&) = delete;
  ~unnamed_file();

  [[nodiscard]] bool is_open() const { return fd_ >= 0; }
  [[nodiscard]] int fd() const { return fd_; }
  /// False if there is no memory for `content`.
  [[nodiscard]] bool replace(const std::string& content) const;
  /// All that was written to it.
  [[nodiscard]] std::string content() const;

 private:
  int fd_ = -1;
};

}  // namespace atomix::tools

// SPDX-License-Identifier: Apache-2.0
/// \file Supplies the standard input of a child command, and captures its output.
#pragma once

#include <string>

namespace atomix::tools {

/// An anonymous file, which the destructor closes.
class unnamed_file {
 public:
  /// Creates the file with `content`, positioned at its start. `is_open` is false if memory is
  /// short.
  explicit unnamed_file(const std::string& content = {});
  unnamed_file(const unnamed_file&) = delete;
  unnamed_file& operator=(const unnamed_file&) = delete;
  ~unnamed_file();

  [[nodiscard]] bool is_open() const { return fd_ >= 0; }
  [[nodiscard]] int fd() const { return fd_; }
  /// Replaces the content. Returns false if there is no memory for it.
  [[nodiscard]] bool replace(const std::string& content) const;
  /// Returns all that was written to the file.
  [[nodiscard]] std::string content() const;

 private:
  int fd_ = -1;
};

}  // namespace atomix::tools

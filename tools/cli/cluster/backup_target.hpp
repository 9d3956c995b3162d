// SPDX-License-Identifier: Apache-2.0
/// \file Where `atomix snapshot save` writes: a file, a pipe, a device, or standard output.
#pragma once

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <memory>
#include <string>
#include <string_view>

namespace atomix::tools {

/// A file is written as FILE.part and renamed when it is complete; it keeps its mode and, if this
/// user may set it, its owner. A symbolic link stays, and the file that it names is replaced. The
/// draft is removed on destruction, and by the signals that end a program. One per process.
class backup_target {
 public:
  /// "-" is standard output. Waits for the reader of a named pipe.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<backup_target>> open(const std::string& name);

  backup_target(const backup_target&) = delete;
  backup_target& operator=(const backup_target&) = delete;
  ~backup_target();

  [[nodiscard]] bool is_standard_output() const { return is_standard_output_; }
  [[nodiscard]] absl::Status write(std::string_view bytes);
  /// Discards what was written. Returns false if that is impossible, as with a pipe.
  [[nodiscard]] bool rewind();
  /// Makes the backup durable and gives it its name.
  [[nodiscard]] absl::Status commit();

 private:
  backup_target() = default;
  [[nodiscard]] absl::Status open_stream();
  [[nodiscard]] absl::Status open_draft();

  std::string path_;
  std::string draft_;  // path of FILE.part; empty: there is none
  int fd_ = -1;
  bool is_standard_output_ = false;
  bool has_written_ = false;
};

}  // namespace atomix::tools

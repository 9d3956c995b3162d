// SPDX-License-Identifier: Apache-2.0
/// \file A file or standard input as `atomix check` reads it.
#pragma once

#include "sim/checker/formats/text_stream.hpp"

#include <absl/status/status.h>

#include <memory>
#include <string>

#include "tools/sim/check/check_progress.hpp"

namespace atomix::tools {

class check_input {
 public:
  /// "-" is standard input. A file that cannot be read looks empty until `finish`.
  check_input(const std::string& path, check_progress& progress);
  check_input(const check_input&) = delete;
  check_input& operator=(const check_input&) = delete;
  ~check_input();

  [[nodiscard]] static std::string name_of(const std::string& path) {
    return path == "-" ? "standard input" : path;
  }
  [[nodiscard]] const std::string& name() const { return name_; }
  /// Requires: before `finish`.
  [[nodiscard]] checker::text_stream& text() { return *text_; }
  /// Frees the text. Errors: it could not be read; then what was read counts for nothing.
  [[nodiscard]] absl::Status finish();

 private:
  std::size_t read(char* into, std::size_t size);

  std::string name_;
  int descriptor_;
  int error_ = 0;
  check_progress& progress_;
  std::unique_ptr<checker::text_stream> text_;
};

}  // namespace atomix::tools

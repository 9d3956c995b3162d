// SPDX-License-Identifier: Apache-2.0
/// \file A file descriptor of the simulator itself.
#pragma once

#include "sim/guest/base/call_error.hpp"

#include <string>
#include <string_view>
#include <utility>

namespace atomix::guest {

class real_file {
 public:
  /// Returns an empty file that exists only in memory.
  [[nodiscard]] static real_file in_memory();
  /// How /proc names such a file.
  static constexpr std::string_view path_in_memory = "/memfd:guest (deleted)";
  /// Returns a file in memory with the content and the holes of the open file `original`.
  [[nodiscard]] static real_file copy_of(int original);
  /// Throws the error of `open`.
  [[nodiscard]] static real_file for_reading(const std::string& path);

  real_file(real_file&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  real_file& operator=(real_file&&) = delete;
  ~real_file();

  [[nodiscard]] int descriptor() const { return descriptor_; }
  /// Returns fewer bytes only at the end of the file.
  [[nodiscard]] std::string read(word offset, word size) const;
  void write(word offset, std::string_view bytes) const;
  void resize(word size) const;
  /// Returns the first offset from `offset` on that is not in a hole, or -1.
  [[nodiscard]] word next_data(word offset) const;

 private:
  explicit real_file(int descriptor);

  int descriptor_;
};

/// Throws a `tracing_error` with the cause that `errno` gives.
[[noreturn]] void give_up(const std::string& failed_to, const std::string& remedy = {});

}  // namespace atomix::guest

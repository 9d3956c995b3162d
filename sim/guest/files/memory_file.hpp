// SPDX-License-Identifier: Apache-2.0
/// \file The files of `memfd_create`. They have no seals.
#pragma once

#include "sim/guest/base/real_file.hpp"
#include "sim/guest/files/open_file.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace atomix::guest {

class memory_file final : public regular_file,
                          public memory_object,
                          public std::enable_shared_from_this<memory_file> {
 public:
  memory_file(const std::string& name, std::uint64_t number)
      : regular_file(O_RDWR, "/memfd:" + name + " (deleted)"),
        status_{S_IFREG | ACCESSPERMS, 4, number, 0, 0} {}

  [[nodiscard]] file_status status() const override { return status_; }
  std::string read_at(word offset, word size) override {
    return real_.read(offset, std::clamp<word>(status_.size - offset, 0, size));
  }
  word write_at(word offset, std::string_view bytes) override {
    if (bytes.empty()) return 0;
    if (offset + std::ssize(bytes) > status_.size) truncate(offset + std::ssize(bytes));
    real_.write(offset, bytes);
    return std::ssize(bytes);
  }
  void truncate(word size) override {
    require(size < never, EFBIG);
    real_.resize(size);
    status_.size = size;
  }
  void change(const status_change& what) override {
    if (what.rights) status_.mode = S_IFREG | *what.rights;
    status_.modified = what.modified.value_or(status_.modified);
  }
  std::shared_ptr<memory_object> memory() override { return shared_from_this(); }
  int descriptor() override { return real_.descriptor(); }

 private:
  real_file real_ = real_file::in_memory();
  file_status status_;
};

}  // namespace atomix::guest

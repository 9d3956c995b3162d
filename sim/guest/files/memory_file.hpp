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
#include <utility>

namespace atomix::guest {

class memory_file final : public regular_file {
 public:
  struct content final : memory_object {
    explicit content(std::uint64_t number) : status{S_IFREG | ACCESSPERMS, 4, number, 0, 0} {}
    int descriptor() override { return bytes.descriptor(); }

    real_file bytes = real_file::in_memory();
    file_status status;
  };

  memory_file(std::shared_ptr<content> of, const std::string& path, int flags)
      : regular_file(flags, path), content_(std::move(of)) {}

  [[nodiscard]] file_status status() const override { return content_->status; }
  std::string read_at(word offset, word size) override {
    return content_->bytes.read(offset, std::clamp<word>(status().size - offset, 0, size));
  }
  word write_at(word offset, std::string_view bytes) override {
    if (bytes.empty()) return 0;
    if (offset + std::ssize(bytes) > status().size) truncate(offset + std::ssize(bytes));
    content_->bytes.write(offset, bytes);
    return std::ssize(bytes);
  }
  void truncate(word size) override {
    require(size < never, EFBIG);
    content_->bytes.resize(size);
    content_->status.size = size;
  }
  void change(const status_change& what) override {
    if (what.rights) content_->status.mode = S_IFREG | *what.rights;
    content_->status.modified = what.modified.value_or(status().modified);
  }
  std::shared_ptr<memory_object> memory() override { return content_; }
  std::shared_ptr<open_file> reopen(int flags) override {
    return std::make_shared<memory_file>(content_, path(), flags);
  }

 private:
  std::shared_ptr<content> content_;
};

}  // namespace atomix::guest

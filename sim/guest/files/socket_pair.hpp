// SPDX-License-Identifier: Apache-2.0
/// \file One end of a `socketpair` of streams. Runtimes use them to wake their own threads.
#pragma once

#include "sim/guest/files/pipe.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

class paired_socket final : public open_file {
 public:
  /// Takes the reader of one pipe, and the writer of another.
  paired_socket(int flags, std::shared_ptr<open_file> in, std::shared_ptr<open_file> out)
      : open_file(flags | O_RDWR, "socket:[" + std::to_string(in->status().number) + "]"),
        in_(std::move(in)),
        out_(std::move(out)) {}

  [[nodiscard]] file_status status() const override {
    return {S_IFSOCK | ACCESSPERMS, 4, in_->status().number};
  }
  [[nodiscard]] word bytes_to_read() const override { return in_->bytes_to_read(); }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override {
    return in_->edges().value_or(0) + (out_ == nullptr ? 0 : out_->edges().value_or(0));
  }
  [[nodiscard]] int events() const override {
    const int in = in_->events();
    const int out = out_ == nullptr ? POLLERR : out_->events();
    const bool has_ended = (in & POLLHUP) != 0;
    return (in & POLLIN) | (has_ended ? POLLIN | POLLRDHUP : 0) | (out == 0 ? 0 : POLLOUT)
           | (has_ended && (out & POLLERR) != 0 ? POLLHUP : 0);
  }
  std::optional<std::string> read(word size) override { return in_->read(size); }
  std::optional<word> write(std::string_view bytes) override {
    require(out_ != nullptr, EPIPE);
    return out_->write(bytes);
  }
  void end_writing() { out_.reset(); }

 private:
  std::shared_ptr<open_file> in_;
  std::shared_ptr<open_file> out_;
};

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/pipe.hpp"

#include <absl/strings/str_cat.h>

#include <climits>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

namespace {

struct pipe_buffer {
  std::uint64_t number = 0;
  std::string bytes = {};
  bool is_broken = false;  // one end is closed
  std::uint64_t edges_of_reader = 0;
  std::uint64_t edges_of_writer = 0;

  [[nodiscard]] word room() const { return pipe_capacity - std::ssize(bytes); }
};

class pipe_end final : public open_file {
 public:
  pipe_end(std::shared_ptr<pipe_buffer> pipe, int flags)
      : open_file(flags, absl::StrCat("pipe:[", pipe->number, "]")), pipe_(std::move(pipe)) {}
  ~pipe_end() override { pipe_->is_broken = true; }

  [[nodiscard]] file_status status() const override { return {S_IFIFO | 0600, 4, pipe_->number}; }
  [[nodiscard]] word bytes_to_read() const override { return std::ssize(pipe_->bytes); }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override {
    return (may_read() ? pipe_->edges_of_reader : pipe_->edges_of_writer)
           + (pipe_->is_broken ? 1 : 0);
  }
  [[nodiscard]] int events() const override {
    if (may_read()) return (pipe_->bytes.empty() ? 0 : POLLIN) | (pipe_->is_broken ? POLLHUP : 0);
    return (pipe_->room() >= PIPE_BUF ? POLLOUT : 0) | (pipe_->is_broken ? POLLERR : 0);
  }

  std::optional<std::string> read(word size) override {
    if (pipe_->bytes.empty() && !pipe_->is_broken && size != 0) return std::nullopt;
    std::string bytes = pipe_->bytes.substr(0, to_size(size));
    pipe_->edges_of_writer += pipe_->room() < PIPE_BUF ? 1U : 0U;
    pipe_->bytes.erase(0, bytes.size());
    return bytes;
  }
  std::optional<word> write(std::string_view bytes) override {
    if (bytes.empty()) return 0;
    require(!pipe_->is_broken, EPIPE);
    if (pipe_->room() < (bytes.size() <= PIPE_BUF ? std::ssize(bytes) : 1)) return std::nullopt;
    bytes = bytes.substr(0, to_size(pipe_->room()));
    pipe_->bytes += bytes;
    ++pipe_->edges_of_reader;
    return std::ssize(bytes);
  }

 private:
  std::shared_ptr<pipe_buffer> pipe_;
};

}  // namespace

pipe_ends make_pipe(int flags, std::uint64_t number) {
  const auto pipe = std::make_shared<pipe_buffer>(pipe_buffer{number});
  return {
      std::make_shared<pipe_end>(pipe, flags | O_RDONLY),
      std::make_shared<pipe_end>(pipe, flags | O_WRONLY)};
}

}  // namespace atomix::guest

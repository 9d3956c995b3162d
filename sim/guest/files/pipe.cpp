// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/pipe.hpp"

#include <absl/strings/str_cat.h>

#include <climits>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

struct pipe_buffer {
  /// All who read, or all who write.
  struct side {
    int ends = 0;
    std::uint64_t openings = 0;
    std::uint64_t edges = 0;
  };

  file_status status;
  std::string bytes = {};
  side readers = {};
  side writers = {};

  [[nodiscard]] word room() const { return pipe_capacity - std::ssize(bytes); }
};

namespace {

class pipe_end final : public open_file {
 public:
  pipe_end(std::shared_ptr<pipe_buffer> pipe, const std::string& path, int flags)
      : open_file(flags, path),
        pipe_(std::move(pipe)),
        past_openings_(other_side().ends == 0 ? other_side().openings : 0) {
    if (may_read()) join(pipe_->readers);
    if (may_write()) join(pipe_->writers);
  }
  ~pipe_end() override {
    if (may_read() && --pipe_->readers.ends == 0) ++pipe_->writers.edges;
    if (may_write() && --pipe_->writers.ends == 0) ++pipe_->readers.edges;
  }

  /// Whether the other side has been open at some time since this end was opened.
  [[nodiscard]] bool has_met_other_side() const { return other_side().openings != past_openings_; }

  [[nodiscard]] file_status status() const override { return pipe_->status; }
  [[nodiscard]] word bytes_to_read() const override { return std::ssize(pipe_->bytes); }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override {
    return (may_read() ? pipe_->readers.edges : 0) + (may_write() ? pipe_->writers.edges : 0);
  }
  [[nodiscard]] int events() const override {
    const bool is_broken = other_side().ends == 0 && has_met_other_side();
    const int of_reader = (pipe_->bytes.empty() ? 0 : POLLIN) | (is_broken ? POLLHUP : 0);
    const int of_writer = (pipe_->room() >= PIPE_BUF ? POLLOUT : 0) | (is_broken ? POLLERR : 0);
    return (may_read() ? of_reader : 0) | (may_write() ? of_writer : 0);
  }

  void change(const status_change& /*what*/) override {}
  std::optional<std::string> read(word size) override {
    if (pipe_->bytes.empty() && pipe_->writers.ends != 0 && size != 0) return std::nullopt;
    std::string bytes = pipe_->bytes.substr(0, to_size(size));
    pipe_->writers.edges += pipe_->room() < PIPE_BUF ? 1U : 0U;
    pipe_->bytes.erase(0, bytes.size());
    return bytes;
  }
  std::optional<word> write(std::string_view bytes) override {
    if (bytes.empty()) return 0;
    require(pipe_->readers.ends != 0, EPIPE);
    if (pipe_->room() < (bytes.size() <= PIPE_BUF ? std::ssize(bytes) : 1)) return std::nullopt;
    bytes = bytes.substr(0, to_size(pipe_->room()));
    pipe_->bytes += bytes;
    ++pipe_->readers.edges;
    return std::ssize(bytes);
  }

 private:
  static void join(pipe_buffer::side& own) {
    ++own.ends;
    ++own.openings;
  }
  [[nodiscard]] const pipe_buffer::side& other_side() const {
    return may_read() ? pipe_->writers : pipe_->readers;
  }

  std::shared_ptr<pipe_buffer> pipe_;
  std::uint64_t past_openings_;  // of the other side
};

}  // namespace

pipe_ends make_pipe(int flags, std::uint64_t number) {
  const auto pipe = std::make_shared<pipe_buffer>(pipe_buffer{{S_IFIFO | 0600, 4, number}});
  const std::string path = absl::StrCat("pipe:[", number, "]");
  return {
      std::make_shared<pipe_end>(pipe, path, flags | O_RDONLY),
      std::make_shared<pipe_end>(pipe, path, flags | O_WRONLY)};
}

named_pipes::opening named_pipes::open(
    const std::string& path, const file_status& file, int flags) {
  std::erase_if(by_inode_, [](const auto& each) { return each.second.expired(); });
  std::weak_ptr<pipe_buffer>& known = by_inode_[{file.device, file.number}];
  const std::shared_ptr<pipe_buffer> pipe =
      known.expired() ? std::make_shared<pipe_buffer>(pipe_buffer{file}) : known.lock();
  known = pipe;
  const bool waits = (flags & O_NONBLOCK) == 0;
  require(waits || (flags & O_ACCMODE) != O_WRONLY || pipe->readers.ends != 0, ENXIO);
  const auto end = std::make_shared<pipe_end>(pipe, path, flags);
  return {end, [end, waits] { return !waits || end->has_met_other_side(); }};
}

}  // namespace atomix::guest

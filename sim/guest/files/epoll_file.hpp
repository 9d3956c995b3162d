// SPDX-License-Identifier: Apache-2.0
/// \file The file of `epoll_create`.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <sys/epoll.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace atomix::guest {

class epoll_file final : public open_file {
 public:
  epoll_file() : open_file(O_RDWR, "anon_inode:[eventpoll]") {}

  /// Does what `epoll_ctl` does.
  void control(
      int operation,
      int descriptor,
      const std::shared_ptr<open_file>& file,
      const epoll_event& wanted);
  /// Returns up to `most` events, and counts them as reported.
  [[nodiscard]] std::vector<epoll_event> take_events(std::size_t most);

  [[nodiscard]] int events() const override;
  [[nodiscard]] std::optional<std::uint64_t> edges() const override;

 private:
  struct interest {
    int descriptor = 0;
    std::weak_ptr<open_file> file;  // the interest ends with the file's last descriptor
    epoll_event wanted{};
    std::optional<std::uint64_t> reported_edge = {};

    [[nodiscard]] std::uint32_t due() const;
  };

  [[nodiscard]] bool watches(const open_file& file) const;

  std::vector<interest> interests_;  // those that were reported longest ago come first
};

}  // namespace atomix::guest

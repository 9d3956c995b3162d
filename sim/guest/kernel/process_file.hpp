// SPDX-License-Identifier: Apache-2.0
/// \file A pidfd: the descriptor of a process. It is readable once the process has ended.
#pragma once

#include "sim/guest/kernel/process.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace atomix::guest {

class process_file final : public open_file {
 public:
  process_file(const std::shared_ptr<process>& of, int flags)
      : open_file(flags | O_RDWR, "anon_inode:[pidfd]"), id_(of->id), process_(of) {}

  /// Returns the id of the process that the descriptor refers to. Throws EBADF for other files.
  [[nodiscard]] static pid_t id_at(const thread& t, int descriptor) {
    const auto found = std::dynamic_pointer_cast<process_file>(t.file(descriptor));
    require(found != nullptr, EBADF);
    return found->id_;
  }

  [[nodiscard]] int events() const override {
    const std::shared_ptr<process> alive = process_.lock();
    return alive == nullptr || alive->own.has_ended ? POLLIN : 0;
  }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return events(); }

 private:
  pid_t id_;  // no other process of the node ever gets it
  std::weak_ptr<process> process_;
};

}  // namespace atomix::guest

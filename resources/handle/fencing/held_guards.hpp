// SPDX-License-Identifier: Apache-2.0
/// \file The guards of one session. Code in the scope of a guard relies on its grant, so the
/// session must not write while one of them is lost.
/// Internal: installed only because other headers need it.
#pragma once

#include "raft/base/forks.hpp"
#include "raft/base/ids.hpp"

#include <absl/status/status.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

namespace atomix {
class listening;  // its header needs `invoker`, which needs this one
}  // namespace atomix

namespace atomix::resources {

class holding;

/// Thread-safe. Requires: owned by a shared pointer.
class held_guards : public std::enable_shared_from_this<held_guards> {
 public:
  /// The guard of this grant counts while the result lives, unless the grant is dismissed.
  [[nodiscard]] listening add(
      const std::shared_ptr<holding>& state, const std::string& resource, index_t token);
  /// Lock-free.
  [[nodiscard]] bool is_empty() const { return count_ == 0; }
  /// Does not call the session.
  /// Errors: failed_precondition – a guard is lost; see `is_fenced_off`.
  [[nodiscard]] absl::Status check();

 private:
  struct guard {
    std::shared_ptr<holding> state;
    std::string resource;
    index_t token;
  };
  enum class rank : std::uint8_t { lost, other };

  void move_to_front(std::uint64_t number);
  void remove(std::uint64_t number);

  const fork_mark made_;
  std::atomic<std::size_t> count_ = 0;  // of results of `add` that live
  std::mutex mutex_;                    // guards all below
  std::uint64_t last_ = 0;
  std::map<std::pair<rank, std::uint64_t>, guard> guards_;
};

/// The error for a command that was not sent because of a grant. `is_fenced_off` holds for it.
[[nodiscard]] absl::Status fenced_off(const std::string& sentence);

}  // namespace atomix::resources

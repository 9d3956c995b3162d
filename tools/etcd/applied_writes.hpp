// SPDX-License-Identifier: Apache-2.0
/// \file Holds back the answers to writes until this member has applied them. Otherwise a follower
/// that loses its quorum right after a write would not show it to serializable reads.
#pragma once

#include "resources/store/remote.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace atomix::tools::etcd {

/// One read at this member runs at a time, for all answers that wait.
class applied_writes : public std::enable_shared_from_this<applied_writes> {
 public:
  struct answer {
    std::int64_t revision = 0;
    std::function<bool()> is_given_up;  ///< if true, `send` need not wait
    std::function<void()> send;
  };

  /// `store` belongs to the session of the writes, and has `session_options::local_reads_wait`. A
  /// member without data holds nothing back.
  applied_writes(resources::store::remote store, std::function<bool()> has_data)
      : store_(std::move(store)), has_data_(std::move(has_data)) {}

  void add(answer held);

 private:
  void read();
  /// Sends the first `covered` answers, and the others that need not wait any longer.
  void end_round(std::size_t covered);

  const resources::store::remote store_;
  const std::function<bool()> has_data_;
  std::vector<answer> waiting_;
  std::int64_t applied_ = 0;
  bool is_reading_ = false;
};

}  // namespace atomix::tools::etcd

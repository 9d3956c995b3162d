// SPDX-License-Identifier: Apache-2.0
/// \file Holds back the answers to writes until this member has applied them. Otherwise a follower
/// that loses its quorum right after a write would not show it to serializable reads.
#pragma once

#include "resources/store/remote.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace atomix::server::etcd {

/// One read at this member runs at a time, for all answers that wait.
class applied_writes : public std::enable_shared_from_this<applied_writes> {
 public:
  struct answer {
    std::int64_t revision = 0;
    index_t index;
    std::function<bool()> is_given_up;  ///< if true, `send` need not wait
    std::function<void()> send;
  };

  struct member {
    std::function<bool()> has_data;  ///< a member without data holds nothing back
    /// Whether local reads show that entry of the log. It spares the read, and may be null.
    std::function<bool(index_t)> has_applied;
  };

  /// `store` belongs to the session of the writes, and has `session_options::local_reads_wait`.
  applied_writes(resources::store::remote store, member own)
      : store_(std::move(store)), member_(std::move(own)) {}

  void add(answer held);

 private:
  void read();
  /// Sends the first `covered` answers, and the others that need not wait any longer.
  void end_round(std::size_t covered);

  const resources::store::remote store_;
  const member member_;
  std::vector<answer> waiting_;
  std::int64_t applied_ = 0;
  bool is_reading_ = false;
};

}  // namespace atomix::server::etcd

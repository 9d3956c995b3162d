// SPDX-License-Identifier: Apache-2.0
/// \file Collects the parts of one snapshot while the log goes on being applied. Pure.
#pragma once

#include "actors/rules/replica_state.hpp"

#include "resources/state/sliced_state.hpp"

#include <cstddef>
#include <deque>
#include <string>
#include <utility>

namespace atomix::actors {

class state_capture {
 public:
  explicit state_capture(raft::log_start start) { result_.start = std::move(start); }

  /// Sessions and directory first, then the machines in any order.
  void add(std::string label, resources::sliced_state state);
  /// Encodes about `budget` bytes more. True: all that was added is encoded.
  [[nodiscard]] bool encode_some(std::size_t budget);
  [[nodiscard]] encoded_snapshot take() { return std::move(result_); }

 private:
  encoded_snapshot result_;
  std::deque<std::pair<std::size_t, resources::sliced_state>> unfinished_;  // by part
};

}  // namespace atomix::actors

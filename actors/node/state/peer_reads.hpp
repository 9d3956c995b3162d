// SPDX-License-Identifier: Apache-2.0
/// \file The read indexes that other members have asked this leader for: see `wire::ReadIndex`.
#pragma once

#include "raft/base/check.hpp"
#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>
#include <optional>

namespace atomix::actors {

/// Invariant: no id is used twice, and none is one of the gateway's.
class peer_reads {
 public:
  struct request {
    node_id peer;
    std::uint64_t process = 0;
    std::uint64_t id = 0;
  };

  [[nodiscard]] static bool is_of_peer(std::uint64_t id) { return id > first_id; }

  /// Returns the id of the read in the core.
  [[nodiscard]] std::uint64_t add(const request& asked) {
    open_[++last_id_] = asked;
    return last_id_;
  }
  /// Removes and returns the request. Returns nothing if the read is the gateway's, or was
  /// forgotten.
  [[nodiscard]] std::optional<request> take(std::uint64_t id) {
    ATOMIX_CHECK(id <= last_id_, "only a read that was asked for is granted");
    const auto found = open_.extract(id);
    return found.empty() ? std::nullopt : std::optional{found.mapped()};
  }
  void forget_all() { open_.clear(); }

 private:
  static constexpr std::uint64_t first_id = std::uint64_t{1} << 62U;

  std::map<std::uint64_t, request> open_;
  std::uint64_t last_id_ = first_id;
};

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file Keep-alives of many sessions go into the log as one entry: a thousand idle clients cost
/// one entry a second.
#pragma once

#include "resources/session.pb.h"

#include <chrono>
#include <map>
#include <optional>
#include <string>

namespace atomix::actors {

class keep_alive_batch {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Adds a keep-alive, which waits for at most a fifth of its session's timeout. Returns when the
  /// batch is due, if that has changed.
  [[nodiscard]] std::optional<time_point> add(
      const log::KeepAlive& k, std::uint64_t timeout_ms, time_point now);
  void remove(std::uint64_t session) { newest_.erase(session); }
  /// Empties the batch and returns it as a log entry, if it is due.
  [[nodiscard]] std::optional<std::string> take_due(time_point now);

 private:
  struct progress {
    std::uint64_t replies_seen = 0;
    std::uint64_t events_seen = 0;
    std::uint64_t sent_ms = 0;
  };

  std::map<std::uint64_t, progress> newest_;  // by session
  time_point due_;
};

}  // namespace atomix::actors

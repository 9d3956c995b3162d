// SPDX-License-Identifier: Apache-2.0
/// \file Everything outside the actors of one process or simulated node, handed to them at spawn.
/// The clock, and the order in which actors run, come with the `caf::actor_system`.
#pragma once

#include "actors/base/member_status.hpp"

#include "net/transport.hpp"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace atomix {
class alarm_clock;
}  // namespace atomix

namespace atomix::raft {
class file_system;
}  // namespace atomix::raft

namespace atomix::actors {

class core_observer;

enum class disk_lane : std::uint8_t {
  log,         ///< log writes, which votes and acknowledgements wait for
  background,  ///< reading for followers, and other short jobs
  snapshots,   ///< long jobs that nothing waits for
  machines,    ///< calls of state machines, if they have a thread of their own
  filling,     ///< writes zeros ahead of the log; always busy under load
};
inline constexpr std::size_t disk_lanes = 5;

/// Runs blocking work away from the actors' thread.
class disk_worker {
 public:
  disk_worker() = default;
  disk_worker(const disk_worker&) = delete;
  disk_worker& operator=(const disk_worker&) = delete;
  virtual ~disk_worker() = default;

  /// Runs `work` after all earlier work of its lane, then `done` on the thread of the actors.
  virtual void run(disk_lane lane, std::function<void()> work, std::function<void()> done) = 0;
};

enum class severity : std::uint8_t { debug, info, warning, error };

/// A log function that is always safe to call: if it is empty, it discards the line.
class log_sink {
 public:
  log_sink(std::nullptr_t = nullptr) {}  // NOLINT(google-explicit-constructor)
  template <std::invocable<severity, const std::string&> Write>
  log_sink(Write write) : write_(std::move(write)) {}  // NOLINT(google-explicit-constructor)

  void operator()(severity level, const std::string& sentence) const {
    if (write_) write_(level, sentence);
  }
  [[nodiscard]] bool discards() const { return !write_; }

 private:
  std::function<void(severity, const std::string&)> write_;
};

/// Outlives the actors. Except for disk work, it is used only on the actors' thread.
struct world {
  net::transport* network = nullptr;
  raft::file_system* files = nullptr;  ///< null for a client
  disk_worker* disk = nullptr;         ///< null for a client
  std::uint64_t seed = 0;              ///< the only source of randomness
  log_sink log;
  core_observer* observer = nullptr;  ///< null in production
  /// Gets the uncaught exceptions of a replica's actors. Null for a client.
  std::function<void(const std::exception_ptr&)> on_exception = nullptr;
  /// A timer for the deadlines of sessions, which any thread may use. Null: only actors notice that
  /// a session has expired.
  std::shared_ptr<alarm_clock> timer = nullptr;
  /// Returns the wall-clock time in milliseconds since 1970 (UTC). It may jump. Null for a client.
  std::function<std::uint64_t()> time_of_day_ms = nullptr;
  /// The replica's traffic counters. Copies of the world share them.
  std::shared_ptr<traffic_counts> traffic = std::make_shared<traffic_counts>();
};

}  // namespace atomix::actors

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
  log,         ///< what promises wait for
  background,  ///< reading for followers, and other short jobs
  snapshots,   ///< takes long, and nobody waits
  machines,    ///< calls of state machines, if they have a thread of their own
  filling,     ///< zeros ahead of the log; always busy under load
};
inline constexpr std::size_t disk_lanes = 5;

/// Runs what blocks, away from the actors.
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

/// Can always be called: without a function it discards the line.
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

/// Outlives the actors. All of it is used on the actors' thread (disk work apart).
struct world {
  net::transport* network = nullptr;
  raft::file_system* files = nullptr;  ///< null for a client
  disk_worker* disk = nullptr;         ///< null for a client
  std::uint64_t seed = 0;              ///< the only source of chance
  log_sink log;
  core_observer* observer = nullptr;  ///< null in production
  /// Hears of an exception that has left an actor of a replica. Null for a client.
  std::function<void(const std::exception_ptr&)> on_exception = nullptr;
  /// For the deadlines of sessions; any thread may use it. Null: only actors notice their ends.
  std::shared_ptr<alarm_clock> timer = nullptr;
  /// In milliseconds since 1970 (UTC). It may jump. Null for a client.
  std::function<std::uint64_t()> time_of_day_ms = nullptr;
  /// Of the replica. Copies of the world share it.
  std::shared_ptr<traffic_counts> traffic = std::make_shared<traffic_counts>();
};

}  // namespace atomix::actors

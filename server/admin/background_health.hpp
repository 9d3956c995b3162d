// SPDX-License-Identifier: Apache-2.0
/// \file The cluster's health for `/metrics`. A scrape must not wait for a member that hangs.
#pragma once

#include "actors/health/cluster_health.hpp"
#include "server/admin/health_watch.hpp"

#include <chrono>
#include <functional>
#include <future>
#include <mutex>
#include <optional>
#include <utility>

namespace atomix::server {

/// Thread-safe. It does no work between calls, except to finish the examination that is running.
class background_health {
 public:
  explicit background_health(std::function<actors::member_answers()> ask) : ask_(std::move(ask)) {}
  background_health(const background_health&) = delete;
  background_health& operator=(const background_health&) = delete;
  ~background_health() { watch_.stop(); }

  /// Starts an examination and returns its result. If that takes more than 100 ms, returns the
  /// previous result; none if there is no recent one.
  [[nodiscard]] std::optional<actors::cluster_health> latest();

 private:
  void collect(std::chrono::milliseconds timeout);

  std::function<actors::member_answers()> ask_;
  health_watch watch_;
  std::mutex mutex_;  // guards all fields below
  std::chrono::steady_clock::time_point started_, known_from_;
  std::optional<actors::cluster_health> known_;
  // Declared last, because its task uses the other fields.
  std::future<actors::cluster_health> running_;
};

}  // namespace atomix::server

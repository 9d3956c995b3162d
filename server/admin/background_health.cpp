// SPDX-License-Identifier: Apache-2.0
#include "server/admin/background_health.hpp"

namespace atomix::server {

void background_health::collect(std::chrono::milliseconds timeout) {
  if (!running_.valid() || running_.wait_for(timeout) != std::future_status::ready) return;
  known_ = running_.get();
  known_from_ = started_;
}

std::optional<actors::cluster_health> background_health::latest() {
  constexpr std::chrono::milliseconds timeout{100};
  constexpr std::chrono::minutes age_max{5};  // Prometheus itself drops older samples
  const std::lock_guard lock{mutex_};
  const auto now = std::chrono::steady_clock::now();
  collect({});
  if (!running_.valid()) {
    started_ = now;
    running_ = std::async(std::launch::async, [this] { return watch_.examine(ask_).health; });
    collect(timeout);
  }
  if (now - known_from_ > age_max) known_.reset();
  return known_;
}

}  // namespace atomix::server

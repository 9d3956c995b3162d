// SPDX-License-Identifier: Apache-2.0
/// \file Whether a member is ready: it does its share of the work, so the next member may be
/// restarted.
#pragma once

#include "actors/client.hpp"
#include "server/admin/health_watch.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace atomix::server {

struct readiness_check {
  std::string name;
  std::string failure;  ///< empty: passed
};

/// Judges only this member, against its leader. Thread-safe.
class readiness {
 public:
  /// Waits half a second and four round trips for each answer of the leader, and takes more samples
  /// while the member is behind and has not advanced. While the leader's name cannot be looked up,
  /// a member that was ready is judged by its own status.
  [[nodiscard]] std::vector<readiness_check> check(
      const std::function<absl::StatusOr<member_status>()>& own_status, const tls_options& tls);
  /// From now on `check` takes one sample.
  void stop() { watch_.stop(); }

 private:
  enum class verdict : std::uint8_t { none, ready, not_ready };
  [[nodiscard]] bool follows_without_dns(const member_status& own) const;

  health_watch watch_;
  std::atomic<verdict> last_{verdict::none};  // the verdict when the leader last answered
};

}  // namespace atomix::server

// SPDX-License-Identifier: Apache-2.0
/// \file Requests to open a session that are in flight: which connection waits for each.
#pragma once

#include "actors/gateway/client_limits.hpp"

#include "net/transport.hpp"

#include "raft/base/check.hpp"

#include <map>
#include <string>

namespace atomix::actors {

class session_openings {
 public:
  /// Adds a request. If a token is repeated, the last connection gets the answer.
  /// Errors: resource_exhausted.
  [[nodiscard]] absl::Status add(const std::string& token, net::connection_id connection) {
    unsigned& count = counts_[connection];
    if (auto ok = check_limit(count < openings_max, "sessions being opened"); !ok.ok()) return ok;
    take(token);
    by_token_.emplace(token, connection);
    ++count;
    return absl::OkStatus();
  }
  /// Removes the request and returns its connection; none if no connection waits for this token.
  net::connection_id take(const std::string& token) {
    const auto node = by_token_.extract(token);
    if (node.empty()) return {};
    unsigned& count = counts_[node.mapped()];
    ATOMIX_CHECK(count > 0, "each opening is counted for its connection");
    --count;
    return node.mapped();
  }
  void disconnect(net::connection_id connection) {
    if (counts_.erase(connection) == 0) return;
    std::erase_if(by_token_, [&](const auto& each) { return each.second == connection; });
  }
  [[nodiscard]] queue_level queue() const {
    queue_level level{"connection_openings", openings_max};
    for (const auto& [connection, count] : counts_)
      level.note(count);
    return level;
  }

 private:
  std::map<std::string, net::connection_id> by_token_;
  std::map<net::connection_id, unsigned> counts_;
};

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file The port of `atomix server --etcd-listen`. It has a thread of its own, so that handshakes,
/// JSON and long lists never delay a heartbeat.
#pragma once

#include "actors/replica.hpp"
#include "server/etcd/settings.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::server::etcd {

class port {
 public:
  /// Binds the port. Requires: the TLS files of `member` are loaded, and it has a log.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<port>> open(
      const replica_options& member, const port_settings& settings);
  port(const port&) = delete;
  port& operator=(const port&) = delete;
  /// Lets the calls in progress end, for a second at most.
  ~port();

  /// Starts to serve. `member` outlives the port.
  void serve(const replica& member);
  /// Returns the URL at which clients reach the port.
  [[nodiscard]] const std::string& url() const;
  /// Returns a function that gives the metrics for the admin port. Any thread may call it, also
  /// when the port is gone.
  [[nodiscard]] std::function<std::string()> metrics() const;

 private:
  class parts;
  explicit port(std::unique_ptr<parts> all);
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::server::etcd

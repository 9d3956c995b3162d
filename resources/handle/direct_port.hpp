// SPDX-License-Identifier: Apache-2.0
/// \file Requests and answers between clients, without the cluster.
/// Internal: installed only because other headers need it.
#pragma once

#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace atomix {

namespace resources {
class port_registry;
}  // namespace resources

/// The endpoint for direct requests; each client has one. Thread-safe. Callbacks run on the
/// session's thread, or with the client's callbacks where stated. They must not block.
class direct_port {
 public:
  using answer = std::function<void(absl::StatusOr<std::string>)>;
  /// `sender` is the principal of the other client, and empty without TLS.
  using service =
      std::function<void(const std::string& sender, const std::string& request, answer reply)>;

  direct_port() : direct_port(0) {}
  /// Clients with different seeds send their first message to different consumers.
  explicit direct_port(std::uint64_t seed);
  direct_port(const direct_port&) = delete;
  direct_port& operator=(const direct_port&) = delete;
  virtual ~direct_port() = default;

  /// Accepts connections at HOST:PORT until the session's client ends, in addition to earlier
  /// addresses. Port 0 picks a port that is open at that host already, or else a free one. `done`
  /// gets the address with its port.
  /// Errors: as `net::transport::listen`.
  virtual void open(const std::string& address, answer done) = 0;
  /// Registers `handle` for requests to the service `name`. Null: such requests are refused from
  /// now on.
  virtual void serve(const std::string& name, service handle) = 0;
  /// Sends a request to the service `name` at `address`. Errors: unavailable – not reached, and not
  /// sent; not_found – the other side has no such service; deadline_exceeded and aborted – no
  /// answer came; and what the service answered.
  /// Certainty: unknown if the service may have got the request.
  virtual void request(
      const std::string& address,
      const std::string& name,
      std::string content,
      std::chrono::milliseconds timeout,
      answer done) = 0;

  [[nodiscard]] resources::port_registry& registry() const { return *registry_; }

 private:
  std::shared_ptr<resources::port_registry> registry_;
};

}  // namespace atomix

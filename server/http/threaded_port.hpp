// SPDX-License-Identifier: Apache-2.0
/// \file A port with a thread of its own, for single requests whose answers may take long.
#pragma once

#include "server/http/exchange.hpp"
#include "server/http/port_rules.hpp"

#include "net/address.hpp"
#include "net/tls/tls_credentials.hpp"

#include <variant>

namespace atomix::server::http {

class threaded_port {
 public:
  /// A response, or work that makes one. The work gets a thread, and may block.
  using answer = std::variant<response, std::function<response()>>;

  struct handlers {
    /// Handles a request. It must not block.
    std::function<answer(const request_head&, const caller& from)> serve;
    /// Makes the response for an error of the server itself.
    std::function<response(int status, const std::string& why)> refuse;
    /// Receives warnings for the operator, at most one a second.
    std::function<void(const std::string&)> warn;
  };

  /// Starts to serve. `tls` is null for plain HTTP. Errors: as `net::transport::listen`.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<threaded_port>> open(
      const net::address& local,
      const port_rules& rules,
      std::shared_ptr<net::tls_credentials> tls,
      handlers with);
  threaded_port(const threaded_port&) = delete;
  threaded_port& operator=(const threaded_port&) = delete;
  /// Waits for the requests that are being answered.
  ~threaded_port();

  [[nodiscard]] std::uint16_t number() const;

 private:
  class parts;
  explicit threaded_port(std::unique_ptr<parts> all);
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::server::http

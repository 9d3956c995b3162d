// SPDX-License-Identifier: Apache-2.0
/// \file Direct requests between the sessions of a `local_replica`.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/handle/direct_port.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

namespace atomix::resources {

/// What all ports of a replica know.
struct local_services {
  std::map<std::string, direct_port::service> by_address;  // by address and service name
  std::uint64_t last_port = 0;
  std::uint64_t clients = 0;
};

/// A port whose requests complete before the call returns. Owned by one thread, like its replica.
class local_port final : public direct_port {
 public:
  explicit local_port(std::shared_ptr<local_services> all)
      : direct_port(all->clients++), all_(std::move(all)) {}

  void open(const std::string& address, answer done) override;
  void serve(const std::string& name, service handle) override;
  void request(
      const std::string& address,
      const std::string& name,
      std::string content,
      std::chrono::milliseconds timeout,
      answer done) override;

 private:
  std::shared_ptr<local_services> all_;
  std::set<std::string> addresses_;
  std::map<std::string, service> services_;
};

}  // namespace atomix::resources

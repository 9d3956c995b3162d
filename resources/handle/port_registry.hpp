// SPDX-License-Identifier: Apache-2.0
/// \file What all handles that use one `direct_port` share: their addresses and their services.
#pragma once

#include "resources/handle/direct_port.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace atomix::resources {

/// Thread-safe. Requires: owned by a shared pointer.
class port_registry : public std::enable_shared_from_this<port_registry> {
 public:
  explicit port_registry(std::uint64_t seed) : turn_(seed) {}

  void set_address(const std::string& resource, std::string address);
  /// Returns the address last set for the resource; empty if there is none.
  [[nodiscard]] std::string address_of(const std::string& resource) const;

  /// Requests for `name` go to the newest service of that name. Returns a number for `remove`.
  [[nodiscard]] std::uint64_t add(
      direct_port& port, const std::string& name, direct_port::service service);
  void remove(direct_port& port, const std::string& name, std::uint64_t number);

  /// Returns where a new sender starts its round robin. It differs between clients, and from call
  /// to call.
  [[nodiscard]] std::uint64_t draw_first_turn();

 private:
  using services = std::map<std::uint64_t, std::shared_ptr<const direct_port::service>>;

  /// Returns the newest service of that name, or null.
  [[nodiscard]] std::shared_ptr<const direct_port::service> newest(const std::string& name) const;

  mutable std::mutex mutex_;  // guards all below
  std::map<std::string, std::string> addresses_;
  std::map<std::string, services> services_;
  std::uint64_t last_number_ = 0;
  std::uint64_t turn_;
};

}  // namespace atomix::resources

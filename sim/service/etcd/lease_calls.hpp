// SPDX-License-Identifier: Apache-2.0
/// \file The Lease service, as a simulated client of etcd's port uses it.
#pragma once

#include "sim/service/etcd/port_caller.hpp"

namespace atomix::simulated_etcd {

class lease_calls {
 public:
  explicit lease_calls(port_caller& caller) : caller_(caller) {}

  /// Makes the calls of one operation, chosen at random.
  void use_lease();
  /// Calls `then` once this client has a lease of its own.
  void with_lease(const std::function<void()>& then);
  /// The client's own lease; 0: none.
  [[nodiscard]] std::int64_t own() const { return lease_.id; }
  void forget_own() { lease_ = {}; }
  /// The key that exists for as long as that lease does.
  [[nodiscard]] static std::string key_with(std::int64_t lease);

 private:
  struct own_lease {
    std::int64_t id = 0;  // 0: none
    std::int64_t ttl_s = 0;
    sim::sim_time renewed = 0;  // when the last confirmed renewal was sent
  };

  void grant(
      std::int64_t id,
      std::int64_t ttl_s,
      const std::function<void(const api::LeaseResponse&)>& then);
  void renew();
  void check_end_of_lease();
  void revoke(std::int64_t id);
  void read_lease(std::int64_t id);
  void list_leases();

  port_caller& caller_;
  simulated_port& port_ = caller_.port();
  prng& rng_ = caller_.rng();
  own_lease lease_;
};

}  // namespace atomix::simulated_etcd

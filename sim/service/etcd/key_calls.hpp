// SPDX-License-Identifier: Apache-2.0
/// \file The KV service, as a simulated client of etcd's port uses it.
#pragma once

#include "sim/service/etcd/lease_calls.hpp"

namespace atomix::simulated_etcd {

/// Each public function makes the calls of one operation.
class key_calls {
 public:
  key_calls(port_caller& caller, const lease_calls& leases) : caller_(caller), leases_(leases) {}

  void write();
  void write_and_compact();
  void count_up();
  void read();
  /// `then` must end the operation.
  void read_range(
      const kv::Range& request, const std::function<void(const kv::RangeResult&)>& then);

 private:
  template <class Result, class Request>
  void write_as_it_is(const rpc& method, const Request& request);
  void transact(kv::Txn request);
  void maintain();
  void read_pages(const kv::Range& request);
  [[nodiscard]] sim::store_draws draws() { return caller_.draws(leases_.own()); }

  port_caller& caller_;
  simulated_port& port_ = caller_.port();
  prng& rng_ = caller_.rng();
  const lease_calls& leases_;
};

}  // namespace atomix::simulated_etcd

// SPDX-License-Identifier: Apache-2.0
/// \file The Lock and Election services, as a simulated client of etcd's port uses them. Each
/// contender has the key NAME/LEASE, and the oldest key of a name wins.
#pragma once

#include "sim/service/etcd/lease_calls.hpp"

namespace atomix::simulated_etcd {

class lock_calls {
 public:
  lock_calls(port_caller& caller, lease_calls& leases) : caller_(caller), leases_(leases) {}

  /// These two each make the calls of one operation.
  void lock();
  void campaign();
  void stop_observing() {
    if (observed_.stream != nullptr) port_.cancel(observed_.stream);
  }

 private:
  /// A call that waits for a lock or a leadership, or has it.
  struct contender {
    api::LeaderKey own;
    std::string value;
    bool is_candidate = false;
    bool has_key_for_lease = true;  // see `with_lease`
    std::int64_t won_at = 0;
  };
  struct observation {
    simulated_port::call stream;
    std::int64_t through = 0;  // 0: it has reported nothing
    std::int64_t leader_since = 0;
    std::uint64_t gaps = 0;
  };

  void contend(const contender& c);
  void give_up(const contender& c, const simulated_port::call& waiting);
  void check_leaving(const std::string& key, const std::shared_ptr<const store_exchanges>& sent);
  /// Calls `then` with 0 once the port is done, or with the store's revision if it never will be:
  /// it waits for changes that came after that revision, or it has no operation under way.
  struct awaited {
    std::function<bool()> is_done;
    std::function<bool(const kv::Changes&)> is_its_query;
    std::function<void(std::int64_t)> then;
    std::shared_ptr<const store_exchanges> sent = nullptr;  ///< since it could have been done
    std::uint64_t idle_rounds = 0;
  };
  void await(awaited what);
  void hold(const contender& c);
  void proclaim(const contender& c);
  void release(const contender& c);
  void read_leader();
  void observe();

  port_caller& caller_;
  simulated_port& port_ = caller_.port();
  prng& rng_ = caller_.rng();
  lease_calls& leases_;
  observation observed_;
};

}  // namespace atomix::simulated_etcd

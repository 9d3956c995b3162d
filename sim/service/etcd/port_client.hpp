// SPDX-License-Identifier: Apache-2.0
/// \file A client of etcd's port in a simulated run: it draws operations from all services.
#pragma once

#include "sim/service/etcd/key_calls.hpp"
#include "sim/service/etcd/lease_calls.hpp"
#include "sim/service/etcd/lock_calls.hpp"
#include "sim/service/etcd/login_calls.hpp"
#include "sim/service/etcd/member_calls.hpp"
#include "sim/service/etcd/port_watchers.hpp"

namespace atomix::simulated_etcd {

class port_client {
 public:
  /// `done` is called at the end of each operation.
  port_client(
      const sim::program_parts& client,
      sim::client_holdings& holdings,
      std::shared_ptr<port_cluster> cluster,
      request_observer observer,
      port_caller::on_end done);

  /// Begins an operation of one or several calls.
  void operate(prng rng);
  /// Starts an operation that succeeds once all watchers have caught up, and the port is ready.
  void wind_up();

 private:
  void watch();
  void ask_member();
  void revoke_rule();
  void misuse();

  port_caller caller_;
  simulated_port& port_ = caller_.port();
  prng& rng_ = caller_.rng();
  const std::uint64_t favourite_;
  port_watchers watchers_{port_};
  lease_calls leases_{caller_};
  key_calls keys_{caller_, leases_};
  lock_calls locks_{caller_, leases_};
  member_calls members_{caller_};
  login_calls logins_{caller_, keys_};
  std::optional<std::int64_t> goal_;
};

}  // namespace atomix::simulated_etcd

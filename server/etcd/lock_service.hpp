// SPDX-License-Identifier: Apache-2.0
/// \file The Lock and Election services, for libraries that leave this work to the server.
#pragma once

#include "server/etcd/backend.hpp"

namespace atomix::server::etcd {

class lock_service {
 public:
  explicit lock_service(backend& cluster) : backend_(cluster) {}

  [[nodiscard]] std::shared_ptr<call_handler> open_lock(call& c);
  void unlock(call& c, const api::UnlockRequest& request);

  [[nodiscard]] std::shared_ptr<call_handler> open_campaign(call& c);
  void proclaim(call& c, const api::ProclaimRequest& request);
  void resign(call& c, const api::ProclaimRequest& request);
  void leader(call& c, const api::LeaderRequest& request);
  /// A stream of each leader and each value that it proclaims.
  [[nodiscard]] std::shared_ptr<call_handler> open_observation(call& c);

 private:
  void confirm(call& c, std::int64_t revision);

  backend& backend_;
};

}  // namespace atomix::server::etcd

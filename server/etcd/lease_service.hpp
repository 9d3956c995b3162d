// SPDX-License-Identifier: Apache-2.0
/// \file Leases. The store counts milliseconds, and etcd's clients seconds.
#pragma once

#include "server/etcd/shared_renewals.hpp"

namespace atomix::server::etcd {

class lease_service {
 public:
  explicit lease_service(backend& cluster) : backend_(cluster) {}

  void grant(call& c, const api::GrantRequest& request);
  void revoke(call& c, const api::LeaseRequest& request);
  void time_to_live(call& c, const api::LeaseRequest& request);
  void list(call& c, const api::Empty& request);
  [[nodiscard]] std::shared_ptr<call_handler> open_renewals(call& c);

 private:
  backend& backend_;
  std::map<std::string, std::shared_ptr<shared_renewals>> renewals_;  // by principal
};

}  // namespace atomix::server::etcd

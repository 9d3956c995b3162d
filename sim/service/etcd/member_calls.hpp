// SPDX-License-Identifier: Apache-2.0
/// \file The members, status, alarms and probes of etcd's port, as a simulated client asks for
/// them.
#pragma once

#include "sim/service/etcd/port_caller.hpp"

namespace atomix::simulated_etcd {

/// Each public function makes the calls of one operation.
class member_calls {
 public:
  explicit member_calls(port_caller& caller) : caller_(caller) {}

  void list_members();
  void read_status();
  void use_alarms();
  void move_leader();
  void probe();

 private:
  void check_serving(bool is_serving, const open_call& c);

  port_caller& caller_;
  simulated_port& port_ = caller_.port();
  prng& rng_ = caller_.rng();
  bool was_serving_ = false;
};

}  // namespace atomix::simulated_etcd

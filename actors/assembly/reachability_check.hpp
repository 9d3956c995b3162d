// SPDX-License-Identifier: Apache-2.0
/// \file Tells the operator why a member stays disconnected although the others have a leader: they
/// dial it at an address that does not lead to it. From its own connections to them it cannot see
/// that.
#pragma once

#include "actors/assembly/replica_actors.hpp"
#include "actors/base/timer.hpp"
#include "actors/base/world.hpp"

#include "net/address.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace atomix {
struct member_status;
}  // namespace atomix

namespace atomix::actors {

/// While the member hears from no leader, this asks the others which leader they follow. Runs on
/// the actors' thread, and must be destroyed before the network.
class reachability_check {
 public:
  struct parts {
    std::string name;  ///< this member's name
    std::vector<member> members;
    net::address listening_on;
    std::chrono::milliseconds pause;   ///< between two checks; much longer than an election
    std::function<bool()> is_content;  ///< whether the member knows a leader, or has failed
    std::function<bool(const std::string& name)> hears;  ///< whether that member is connected
    std::function<std::string()> what_is_missing;  ///< why there is no leader; empty if unknown
  };
  reachability_check(caf::actor_system& system, const world& world, parts p);

 private:
  void look();
  void ask_others();
  void compare(const member_status& other);

  world world_;
  parts parts_;
  bool missed_ = false;         // the last check also found no leader
  std::set<std::string> said_;  // the messages logged since a leader was last heard
  std::vector<std::shared_ptr<void>> probes_;
  timer next_look_;
};

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file Servers that are started by mistake, or for a test, beside the running cluster.
#pragma once

#include "sim/service/operator/context/extra_server.hpp"
#include "sim/service/operator/requests/admin_client.hpp"

#include <memory>
#include <vector>

namespace atomix::sim {

class stray_servers {
 public:
  stray_servers(operator_context& context, admin_client& admin)
      : context_(context), admin_(admin) {}

  /// A server joins with the name of a member (`twin`), or with a `wrong_address`.
  void start_newcomer(const fault& f);
  void start_clones(const fault& f);

  /// Called within each step of a core.
  void stepped(const raft::status& now, const raft::effects& out);

 private:
  void join(const fault& f);
  void end_newcomer();
  void remove_newcomer(sim_time until);
  void clone_disks(const fault& f);
  void check_clones();

  operator_context& context_;
  admin_client& admin_;
  std::unique_ptr<extra_server> newcomer_;  // one at a time
  node_id newcomer_id_;
  bool is_twin_ = false;
  bool is_admitted_ = false;
  bool was_removed_ = false;
  std::vector<std::unique_ptr<extra_server>> clones_;
};

}  // namespace atomix::sim

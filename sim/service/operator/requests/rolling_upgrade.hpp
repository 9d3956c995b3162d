// SPDX-License-Identifier: Apache-2.0
/// \file The operator's part of an upgrade during the faults: restarts replicas with the newer
/// version, rolls some back, and finishes the upgrade. Checks each feature that is turned on.
#pragma once

#include "sim/service/history/client_history.hpp"
#include "sim/service/operator/requests/admin_client.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace atomix::sim {

class rolling_upgrade {
 public:
  /// Does nothing unless the cluster's options have an upgrade.
  rolling_upgrade(operator_context& context, admin_client& admin, const client_history& book);

  void stepped(const core_step& step);
  /// After the faults the upgrade must succeed, if all members run. Lets the world run.
  void await_finish();

 private:
  struct known_features {
    raft::entry_id configured_by;
    std::set<std::string> on;
  };

  [[nodiscard]] sim_duration draw_wait();
  void upgrade_later(std::size_t replica);
  void go_back_later(std::size_t replica);
  void restart_with(std::size_t replica, program_age which);
  [[nodiscard]] bool are_all_newer() const;

  void finish_later();
  void finish();
  [[nodiscard]] bool is_finished() const;

  [[nodiscard]] std::set<std::string> needed_features() const;
  void check_need(const std::set<std::string>& added, const std::string& leader) const;
  void check_members(const std::set<std::string>& added, const core_step& step) const;

  operator_context& context_;
  admin_client& admin_;
  const client_history& book_;
  prng rng_;
  std::set<std::size_t> to_go_back_;
  std::uint64_t finishes_ = 0;    // requests to finish that were not refused
  bool has_asked_older_ = false;  // one has gone to a replica with the older program
  bool is_over_ = false;
  std::map<node_id, known_features> features_;
};

}  // namespace atomix::sim

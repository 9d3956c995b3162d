// SPDX-License-Identifier: Apache-2.0
/// \file The fault `interrupted-exchange`: when a member's request reaches another member, one of
/// the two restarts before the answer arrives, or their link gets slow.
#pragma once

#include "sim/service/faults/cluster_faults.hpp"
#include "sim/service/wire/exchange.hpp"

#include "raft/base/prng.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <string>

namespace atomix::sim {

class exchange_hunt final : public frame_watcher {
 public:
  exchange_hunt(world& w, network& n, cluster& c, cluster_faults& actions)
      : frame_watcher(c.traffic()), world_(w), network_(n), cluster_(c), actions_(actions) {}

  /// Hunts until `f` ends, and replaces any earlier fault of this kind.
  void begin(const fault& f);
  /// Returns how often each side of each exchange was restarted, by names such as "vote.asker".
  [[nodiscard]] const std::map<std::string, std::uint64_t>& restarts() const { return restarts_; }

 private:
  void on_frame(const arriving_frame& frame) override;
  [[nodiscard]] bool wants(exchange kind);
  void restart(exchange kind, const char* side, std::size_t replica, sim_duration down);
  void hold_up_answer(std::size_t asker, std::size_t answerer);
  void prolong_transfer(std::size_t asker, std::size_t answerer);

  world& world_;
  network& network_;
  cluster& cluster_;
  cluster_faults& actions_;
  fault fault_;
  prng rng_{0};
  sim_time next_strike_ = 0;
  sim_time last_strike_ = 0;  // the latest one that is over when the fault ends
  std::array<unsigned, exchanges> strikes_{};
  std::map<std::string, std::uint64_t> restarts_;
};

}  // namespace atomix::sim

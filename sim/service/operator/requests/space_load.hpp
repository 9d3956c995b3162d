// SPDX-License-Identifier: Apache-2.0
/// \file Gives the cluster a small quota or small disks. Several sessions fill that space at once
/// and free it again, during the faults. The checks are those of docs/operate/space.md.
#pragma once

#include "sim/service/operator/context/standalone_client.hpp"

#include "resources/map/map.hpp"

#include <list>

namespace atomix::sim {

class space_load {
 public:
  space_load(operator_context& context, const fault_free_window& quiet);
  /// Waits until writes work again after a deletion, and judges the committed log.
  void finish();

 private:
  void act();
  void set_quota();
  void send_burst();
  void check_log() const;
  void report(const std::string& sentence) const {
    context_.report("data is refused in time", sentence, "replicas");
  }

  operator_context& context_;
  const cluster_options& options_ = context_.cluster.options();
  fault_free_window quiet_;
  prng rng_ = context_.world.rng_for("space load");
  std::unique_ptr<actors::member_connection> connection_;
  std::list<standalone_client> clients_;
  std::vector<map<std::uint64_t, std::string>> ballast_;  // one for each client
  std::vector<future<void>> last_calls_;                  // of the last try after the faults
  bool has_limit_ = options_.small_disks != 0;
  bool has_recovered_ = false;
};

}  // namespace atomix::sim

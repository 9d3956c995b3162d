// SPDX-License-Identifier: Apache-2.0
/// \file The fault `damaged-file`: any byte of any file changes, at any time. The operator only
/// watches, because the cluster must heal by itself.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

#include <optional>

namespace atomix::sim {

class damaged_files {
 public:
  explicit damaged_files(operator_context& context) : context_(context) {}

  /// Damages a minority of the replicas, once no other one is damaged or still mending.
  void begin(const fault& f);
  /// Waits until all damage is mended. Lets the world run.
  void await_mending();
  /// Damages all replicas. They may stop then, but the checks of Raft and of the states go on. Lets
  /// the world run.
  void damage_all();

 private:
  void damage(std::size_t replica, const fault& f, prng chance);
  void rot(std::size_t replica, const fault& f, rot_place where, prng chance);

  operator_context& context_;
  std::optional<fault> last_;
};

}  // namespace atomix::sim

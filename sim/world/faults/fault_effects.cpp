// SPDX-License-Identifier: Apache-2.0
#include "sim/world/faults/fault_effects.hpp"

#include "raft/base/check.hpp"

namespace atomix::sim {

void fault_effects::count_mattered(fault_kind kind) {
  ++mattered_[kind];
  ATOMIX_CHECK(mattered_[kind] <= fired_[kind], "only a fault that has fired can matter");
}

std::size_t fault_effects::open(fault_kind kind, condition mattered) {
  ++fired_[kind];
  effects_.emplace_back(kind, std::move(mattered));
  return effects_.size() - 1;
}

void fault_effects::poll() {
  for (std::size_t i = 0; i < effects_.size(); ++i)
    if (effects_[i].second && effects_[i].second()) close(i);
}

void fault_effects::close(std::size_t effect) {
  const condition mattered = std::exchange(effects_[effect].second, nullptr);
  if (!mattered || !mattered()) return;
  count_mattered(effects_[effect].first);
  ++effective_[effects_[effect].first];
}

void fault_effects::close_all() {
  for (std::size_t i = 0; i < effects_.size(); ++i)
    close(i);
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/real/torture_record.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim::real {

void torture_record::fault(sim::sim_time at, const sim::fault& f, const told_fault& told) {
  faults_.push_back({std::string{to_string(f.kind)}, at, at + f.duration, told.who, told.words});
}

void torture_record::member(sim::sim_time at, std::size_t which, const std::string& state) {
  auto& now = states_[which];
  if (now.name == state) return;
  roles_.push_back({which, now.since, at, std::exchange(now.name, state), 0});
  now.since = at;
}

void torture_record::fill(sim::run_record& out, sim::sim_time end) {
  for (std::size_t i = 0; i < states_.size(); ++i)
    member(end, i, "over");
  std::erase_if(out.roles, [this](const role_span& span) { return span.lane < states_.size(); });
  out.roles.insert(out.roles.begin(), roles_.begin(), roles_.end());
  for (fault_band& f : faults_) {
    f.to = std::min(f.to, end);
    const bool has_all_clients =
        are_clients_one_host_ && !f.lanes.empty() && f.lanes.back() == states_.size();
    while (has_all_clients && f.lanes.back() + 1 < out.lanes.size())
      f.lanes.push_back(f.lanes.back() + 1);
    out.faults.push_back(std::move(f));
  }
}

}  // namespace atomix::sim::real

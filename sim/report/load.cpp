// SPDX-License-Identifier: Apache-2.0
#include "sim/report/load.hpp"

#include <algorithm>

namespace atomix::sim {

std::vector<load_slice> load_of(const run_record& record) {
  std::vector<load_slice> slices(std::clamp<std::size_t>(record.calls.size() / 10, 10, 150));
  const auto slice_at = [&slices,
                         length = record.duration / slices.size() + 1](sim_time at) -> load_slice& {
    return slices[std::min<std::size_t>(at / length, slices.size() - 1)];
  };
  for (const call_bar& c : record.calls) {
    if (c.implied || c.is_open()) continue;
    ++slice_at(c.ended()).ended.at(static_cast<std::size_t>(c.op.known));
    if (c.is_ok()) slice_at(c.began()).latencies.push_back(c.ended() - c.began());
  }
  for (load_slice& slice : slices) {
    std::vector<sim_duration> all = std::move(slice.latencies);
    std::ranges::sort(all);
    slice.latencies.clear();
    if (!all.empty())
      slice.latencies = {all[all.size() / 2], all[all.size() * 99 / 100], all.back()};
  }
  return slices;
}

}  // namespace atomix::sim

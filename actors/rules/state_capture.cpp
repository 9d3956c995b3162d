// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/state_capture.hpp"

namespace atomix::actors {

void state_capture::add(std::string label, resources::sliced_state state) {
  auto& parts = result_.parts;
  parts.emplace_back().push_back(std::move(label));
  if (state.is_complete()) return parts.push_back(state.take());
  unfinished_.emplace_back(parts.size(), std::move(state));
  parts.emplace_back();
}

bool state_capture::encode_some(std::size_t budget) {
  constexpr std::size_t map_cost = 256;  // in bytes that take as long to copy
  for (std::size_t spent = 0; spent < budget && !unfinished_.empty();) {
    auto& [part, state] = unfinished_.front();
    spent += state.encode_some(budget - spent) + map_cost;
    if (!state.is_complete()) continue;
    result_.parts[part] = state.take();
    unfinished_.pop_front();
  }
  return unfinished_.empty();
}

}  // namespace atomix::actors

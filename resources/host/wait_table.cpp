// SPDX-License-Identifier: Apache-2.0
#include "resources/host/wait_table.hpp"

#include "resources/machine/machine.hpp"

namespace atomix::resources {

wait_table::ticket wait_table::add(
    const std::string& resource, key_range range, std::uint64_t now_ms) {
  constexpr std::uint64_t step_ms = 20;  // so that waits end in batches
  of_resource& own = resources_[resource];
  own.all.insert(own.all.end(), ++last_);
  own.untouched.add(last_, range);
  waits_.emplace_hint(
      waits_.end(), last_, wait_state{resource, std::move(range), query_context::untouched});
  deadlines_ms_.emplace_hint(deadlines_ms_.end(), last_, now_ms - now_ms % step_ms + wait_ms_max);
  return last_;
}

std::optional<std::uint64_t> wait_table::remove(ticket wait) {
  const auto removed = waits_.extract(wait);
  if (removed.empty()) return std::nullopt;
  deadlines_ms_.erase(wait);
  woken_.erase(wait);
  const auto own = resources_.find(removed.mapped().resource);
  own->second.untouched.remove(wait, removed.mapped().range);
  own->second.all.erase(wait);
  if (own->second.all.empty()) resources_.erase(own);
  return removed.mapped().first_touch;
}

void wait_table::touch(const std::string& resource, const std::vector<touched_key>& keys) {
  const auto own = resources_.find(resource);
  if (own == resources_.end()) return;
  for (const auto& [key, position] : keys) {
    std::vector<ticket> touched;
    own->second.untouched.find(key, [&touched](ticket wait) { touched.push_back(wait); });
    for (const ticket wait : touched)
      wake(wait, position);
  }
}

void wait_table::reset(const std::optional<std::string>& resource) {
  auto [first, end] = resource ? resources_.equal_range(*resource)
                               : std::pair{resources_.begin(), resources_.end()};
  for (; first != end; ++first) {
    for (const ticket wait : first->second.all)
      wake(wait, std::nullopt);
  }
}

void wait_table::wake(ticket wait, std::optional<std::uint64_t> first_touch) {
  wait_state& state = waits_.at(wait);
  state.first_touch = first_touch;
  resources_.at(state.resource).untouched.remove(wait, state.range);
  if (deadlines_ms_.erase(wait) != 0) woken_.insert(wait);
}

std::set<wait_table::ticket> wait_table::take_woken(std::uint64_t now_ms) {
  while (!deadlines_ms_.empty() && deadlines_ms_.begin()->second <= now_ms)
    woken_.insert(woken_.end(), deadlines_ms_.extract(deadlines_ms_.begin()).key());
  return std::exchange(woken_, {});
}

std::optional<std::uint64_t> wait_table::deadline_ms() const {
  return deadlines_ms_.empty() ? std::nullopt : std::optional{deadlines_ms_.begin()->second};
}

}  // namespace atomix::resources

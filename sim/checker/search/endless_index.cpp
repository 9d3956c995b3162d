// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/search/endless_index.hpp"

namespace atomix::checker {

endless_index::endless_index(transitions& t, const std::vector<endless_class>& endless)
    : transitions_(t), endless_(endless) {
  for (std::uint32_t i = 0; i < endless.size(); ++i)
    (t.overwrites(endless[i].kind) ? writes_ : others_).push_back(i);
}

const endless_index::positions& endless_index::possible_in(state_number state) {
  if (others_.empty()) return others_;
  const auto [known, is_new] = possible_in_.try_emplace(state);
  positions& found = known->second;
  for (std::size_t k = 0; is_new && k < others_.size() && found.size() <= few; ++k)
    if (transitions_.is_possible(state, endless_[others_[k]].kind)) found.push_back(others_[k]);
  return found.size() <= few ? found : others_;
}

const endless_index::positions& endless_index::writes_before(class_number kind) {
  const auto [known, is_new] = writes_before_.try_emplace(kind);
  if (!is_new) return known->second;
  for (const std::uint32_t write : writes_)
    if (transitions_.is_possible(written_by(write), kind)) known->second.push_back(write);
  return known->second;
}

const endless_index::positions& endless_index::writes_before_endless() {
  if (writes_before_endless_) return *writes_before_endless_;
  positions& found = writes_before_endless_.emplace();
  for (const std::uint32_t write : writes_)
    if (!possible_in(written_by(write)).empty()) found.push_back(write);
  return found;
}

state_number endless_index::written_by(std::uint32_t write) const {
  return transitions_.step(transitions_.initial(), endless_[write].kind);
}

}  // namespace atomix::checker

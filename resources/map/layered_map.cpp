// SPDX-License-Identifier: Apache-2.0
#include "resources/map/layered_map.hpp"

#include "raft/base/check.hpp"

namespace atomix::resources {

void layered_map::set(const std::string& key, const std::optional<std::string>& value) {
  if (readers_ > 0) {
    layer_[key] = value;
  } else if (value) {
    (*entries_)[key] = *value;
  } else {
    entries_->erase(key);
  }
}

std::shared_ptr<const void> layered_map::take_all() {
  layer_.clear();
  return std::exchange(entries_, std::make_shared<entry_map>());
}

layered_map layered_map::begin_reading() {
  ++readers_;
  return *this;
}

void layered_map::end_reading() {
  ATOMIX_CHECK(readers_ > 0, "a reading ends once");
  if (--readers_ > 0) return;
  for (const auto& [key, value] : std::exchange(layer_, {}))
    set(key, value);
}

std::optional<std::string> layered_map::get(const std::string& key) const {
  if (const auto changed = layer_.find(key); changed != layer_.end()) return changed->second;
  const auto found = entries_->find(key);
  return found == entries_->end() ? std::optional<std::string>{} : found->second;
}

std::vector<std::pair<std::string, std::string>> layered_map::all() const {
  std::vector<std::pair<std::string, std::string>> merged;
  auto next = entries_->cbegin();
  for (const auto& [key, value] : layer_) {
    merged.insert(merged.end(), next, std::as_const(*entries_).lower_bound(key));
    next = entries_->upper_bound(key);
    if (value) merged.emplace_back(key, *value);
  }
  merged.insert(merged.end(), next, entries_->cend());
  return merged;
}

}  // namespace atomix::resources

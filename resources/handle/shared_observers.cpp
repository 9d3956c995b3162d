// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/shared_observers.hpp"

namespace atomix::resources {

shared_observers::observer shared_observers::find_or_add(
    const std::string& key, absl::FunctionRef<observer()> make) {
  if (made_.is_inherited()) return make();
  std::unique_lock lock{mutex_};
  if (observer living = by_key_[key].lock()) return living;
  lock.unlock();
  observer made = make();  // `make` calls the session
  lock.lock();
  constexpr std::size_t spare = 16;
  if (by_key_.size() > 2 * living_at_last_sweep_ + spare) {
    std::erase_if(by_key_, [](const auto& each) { return each.second.expired(); });
    living_at_last_sweep_ = by_key_.size();
  }
  observer first = by_key_[key].lock();
  if (first == nullptr) by_key_[key] = first = made;
  lock.unlock();
  return first;
}

}  // namespace atomix::resources

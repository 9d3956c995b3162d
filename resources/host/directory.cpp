// SPDX-License-Identifier: Apache-2.0
#include "resources/host/directory.hpp"

#include "raft/base/check.hpp"

#include <utility>

namespace atomix::resources {

resource_number directory::add(const std::string& name, const std::string& type) {
  const resource_number number = ++made_;
  const bool fresh = names_.emplace(name, number).second;
  ATOMIX_CHECK(fresh, "a name belongs to one resource");
  entries_.insert(entries_.end(), {number, entry{name, type, {}}});
  return number;
}

void directory::remove(resource_number number) {
  const auto found = entries_.find(number);
  ATOMIX_CHECK(found != entries_.end(), "a removed resource exists");
  for (const session_id user : found->second.users)
    used_.at(user).erase(number);
  names_.erase(found->second.name);
  entries_.erase(found);
}

void directory::note_use(resource_number number, session_id session) {
  if (used_[session].insert(number).second) entries_[number].users.insert(session);
}

std::set<resource_number> directory::end_session(session_id session) {
  const auto found = used_.find(session);
  if (found == used_.end()) return {};
  auto numbers = std::move(found->second);
  used_.erase(found);
  for (const resource_number number : numbers)
    entries_[number].users.erase(session);
  return numbers;
}

std::optional<resource_number> directory::find(std::string_view name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? std::nullopt : std::optional{found->second};
}

void directory::on_loaded() {
  names_.clear();
  used_.clear();
  for (const auto& [number, one] : entries_) {
    names_.emplace(one.name, number);
    for (const session_id user : one.users)
      used_[user].insert(number);
  }
}

}  // namespace atomix::resources

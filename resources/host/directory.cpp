// SPDX-License-Identifier: Apache-2.0
#include "resources/host/directory.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::resources {

resource_number directory::add(const std::string& name, const std::string& type) {
  const resource_number number = ++made_;
  const auto added = entries_.insert(entries_.end(), {number, entry{name, type, {}}});
  const bool fresh = names_.emplace(added->second.name, number).second;
  ATOMIX_CHECK(fresh, "a name belongs to one resource");
  return number;
}

void directory::remove(resource_number number) {
  const auto found = entries_.find(number);
  ATOMIX_CHECK(found != entries_.end(), "a removed resource exists");
  for (const session_id user : found->second.users)
    used_.at(user).erase(number);
  names_.erase(std::string_view{found->second.name});
  entries_.erase(found);
}

void directory::note_use(resource_number number, session_id session) {
  if (!used_[session].insert(number).second) return;
  auto& users = entries_[number].users;
  users.insert(std::lower_bound(users.begin(), users.end(), session), session);
}

void directory::set_provisional(resource_number number, bool is_so) {
  if (is_so) return note_use(number, session_id{});
  if (!at(number).is_provisional()) return;
  used_.at(session_id{}).erase(number);
  auto& users = entries_[number].users;
  users.erase(users.begin());
}

std::vector<resource_number> directory::end_session(session_id session) {
  const auto found = used_.find(session);
  if (found == used_.end()) return {};
  std::vector<resource_number> numbers{found->second.begin(), found->second.end()};
  used_.erase(found);
  for (const resource_number number : numbers) {
    auto& users = entries_[number].users;
    users.erase(std::lower_bound(users.begin(), users.end(), session));
    if (users.empty()) users = std::vector<session_id>{};  // frees its memory
  }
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

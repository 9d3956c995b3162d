// SPDX-License-Identifier: Apache-2.0
#include "server/admin/lag.hpp"

#include "actors/base/member_answers.hpp"

#include <algorithm>

namespace atomix::server {

field::datum lag_of(const member_status& member, const member_status* leader) {
  if (leader == nullptr || !actors::is_same_cluster(member, *leader)) return {};
  if (member.id == leader->id) return std::uint64_t{0};
  const member_status::peer* const entry = actors::entry_of(member, *leader);
  if (entry == nullptr || entry->kind == member_kind::reserve) return {};
  return leader->last - std::min(leader->last, entry->match);
}

field::datum lag_of(const std::string& name, const member_status* leader) {
  if (leader == nullptr) return {};
  if (leader->name == name) return std::uint64_t{0};
  for (const member_status::peer& peer : leader->members) {
    if (peer.name == name && peer.kind != member_kind::reserve && peer.match != 0)
      return leader->last - std::min(leader->last, peer.match);
  }
  return {};
}

}  // namespace atomix::server

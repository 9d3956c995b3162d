// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/reserve_state.hpp"

#include "raft/base/check.hpp"

#include <utility>

namespace atomix::actors {

bool reserve_state::hear_configuration(index_t index, raft::configuration c) {
  if (index <= heard_at_) return false;
  heard_at_ = index;
  heard_ = std::move(c);
  return true;
}

const raft::configuration& reserve_state::newest(const raft::core& core) const {
  ATOMIX_CHECK(
      !heard_at_.is_none() || heard_.members.empty(), "a heard configuration has an index");
  // The log of a former voter may end with a later configuration that was never committed.
  return heard_at_ > core.view().commit ? heard_ : core.members();
}

std::optional<std::set<std::string>> reserve_state::update_note(const raft::core& core) {
  const bool is_reserve = newest(core).kind_of(core.view().self) == member_kind::reserve;
  if (noted_at_.is_none()) {
    if (!is_reserve || heard_at_ < core.configured_by().index) return std::nullopt;
    noted_at_ = heard_at_;
    return std::set{std::to_string(heard_at_.value())};
  }
  if (is_reserve || core.view().commit <= noted_at_) return std::nullopt;
  noted_at_ = {};
  return std::set<std::string>{};
}

}  // namespace atomix::actors

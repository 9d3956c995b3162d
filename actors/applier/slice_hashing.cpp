// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/slice_hashing.hpp"

#include "actors/applier/log_applier.hpp"

#include "resources/machine/state_hash.hpp"
#include "resources/state/state_slice.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {

hashed_slice hash_slice(
    const resource_table& table,
    const resources::directory& names,
    index_t applied,
    slice_start from) {
  // These two decide where a slice ends, so all programs must agree on them.
  constexpr std::size_t resource_cost = 256;
  const std::size_t budget = std::clamp<std::uint64_t>(from.bytes, 1, 4U << 20U);
  constexpr std::size_t name_bytes_max = 200;
  hashed_slice found{{applied, {}}, {}, std::move(from), {}};
  std::size_t spent = 0;
  const auto& slots = table.slots();
  for (auto i = slots.lower_bound(found.from.resource); i != slots.end() && !found.next; ++i) {
    const auto& [number, slot] = *i;
    if (spent >= budget) {
      found.next = {number, {}};
      break;
    }
    const std::string& name = names.at(number).name;
    resources::state_position position;
    const bool continues = number == found.from.resource;
    if (continues && !resources::load_from(found.from.position, position)) position.clear();
    resources::hashing_walk hash;
    hash.bytes(name);
    hash.bytes(slot.host->type_name());
    resources::state_slice slice{hash, std::move(position), budget - spent};
    slot.host->walk_slice(slice);
    spent += resource_cost + name.size() + slice.spent();
    found.hashes.all.push_back({number, hash.value()});
    found.names.push_back(name.substr(0, name_bytes_max));
    if (!slice.next().empty()) found.next = {number, resources::saved(slice.next())};
  }
  return found;
}

std::optional<hashed_slice> hash_quiet_slice(
    const log_applier& log, index_t index, const quiet_round& round) {
  ATOMIX_CHECK(index <= log.applied(), "a state is hashed after its entry is applied");
  if (index < std::max(log.changed(), log.loaded())) return std::nullopt;
  hashed_slice found = hash_slice(log.table(), log.directory(), index, round.from);
  found.hashes.quiet = round;
  found.loaded = log.loaded();
  return found;
}

}  // namespace atomix::actors

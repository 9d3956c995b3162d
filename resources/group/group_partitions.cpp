// SPDX-License-Identifier: Apache-2.0
#include "resources/group/group_partitions.hpp"

#include "resources/machine/state_hash.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace atomix {
namespace {

std::uint64_t hash_of(std::string_view name, std::uint64_t partition) {
  resources::hashing_walk hash;
  hash.bytes(name);
  hash.number(partition);
  return hash.value();
}

std::vector<std::string> without(
    const std::vector<std::string>& all, const std::vector<std::string>& others) {
  std::vector<std::string> left;
  std::copy_if(all.begin(), all.end(), std::back_inserter(left), [&](const std::string& each) {
    return std::find(others.begin(), others.end(), each) == others.end();
  });
  return left;
}

}  // namespace

group_partitions::group_partitions(std::size_t partitions, std::size_t copies)
    : copies_(std::max<std::size_t>(copies, 1)), owners_(std::max<std::size_t>(partitions, 1)) {}

std::vector<partition_move> group_partitions::assign(const std::vector<std::string>& members) {
  std::vector<partition_move> moves;
  for (std::size_t p = 0; p < owners_.size(); ++p) {
    std::vector<std::pair<std::uint64_t, std::string>> ranked;
    ranked.reserve(members.size());
    for (const std::string& member : members)
      ranked.emplace_back(hash_of(member, p), member);
    std::sort(ranked.rbegin(), ranked.rend());
    std::vector<std::string> owners;
    for (const auto& [rank, member] : ranked)
      if (owners.size() < copies_) owners.push_back(member);
    partition_move move{p, without(owners_[p], owners), without(owners, owners_[p])};
    owners_[p] = std::move(owners);
    if (!move.from.empty() || !move.to.empty()) moves.push_back(std::move(move));
  }
  return moves;
}

std::size_t group_partitions::partition_of(std::string_view key) const {
  return hash_of(key, owners_.size()) % owners_.size();
}

}  // namespace atomix

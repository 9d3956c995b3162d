// SPDX-License-Identifier: Apache-2.0
#include "sim/faults/partition_shapes.hpp"

#include <absl/functional/function_ref.h>

#include <algorithm>
#include <bit>

namespace atomix::sim {
namespace {

host_pairs only(host_pairs pairs, absl::FunctionRef<bool(host_id, host_id)> blocked) {
  std::erase_if(pairs, [&](const auto& pair) { return !blocked(pair.first, pair.second); });
  return pairs;
}

host_pairs across(std::uint64_t group, host_id bridge, const host_counts& hosts) {
  return only(all_pairs(hosts), [&](host_id from, host_id to) {
    const bool same = ((group >> from) & 1U) == ((group >> to) & 1U);
    return !same && from != bridge && to != bridge;
  });
}

host_pairs between_groups(const fault& f, const host_counts& hosts) {
  const auto is_cut = [&f](host_id one, host_id other) {
    return ((f.group >> one) & (f.others >> other) & 1U) != 0;
  };
  return only(all_pairs(hosts), [&](host_id from, host_id to) {
    return is_cut(from, to) || (f.detail == 0 && is_cut(to, from));
  });
}

bool is_in(std::uint64_t group, host_id host) {
  return (group & bit_of(host)) != 0;
}

// Returns the links to cut so that the hosts `among` form a ring, a chain, or a star around
// `middle`. Their numbers are consecutive.
host_pairs figure_of(
    fault_kind kind, std::uint64_t among, host_id middle, const host_counts& hosts) {
  const auto count = static_cast<std::size_t>(std::popcount(among));
  return only(all_pairs(hosts), [&](host_id one, host_id other) {
    if (!is_in(among, one) || !is_in(among, other)) return false;
    if (kind == fault_kind::star) return one != middle && other != middle;
    const std::size_t apart = one > other ? one - other : other - one;
    return apart != 1 && (kind != fault_kind::ring || apart != count - 1);
  });
}

// Returns a random quarter, half or three quarters of the one-way links between the hosts `among`.
host_pairs some_of(const fault& f, std::uint64_t among, const host_counts& hosts) {
  prng chance{(f.target << 8U) ^ f.detail};
  const std::uint64_t quarters = 1 + f.detail % 3;
  return only(all_pairs(hosts), [&](host_id from, host_id to) {
    const bool theirs = is_in(f.group, from) || is_in(f.group, to);
    return is_in(among, from) && is_in(among, to) && theirs && chance.chance(quarters, 4);
  });
}

host_pairs blocked_among_nodes(const fault& f, const host_counts& hosts) {
  const auto first_of = [](std::uint64_t group) {
    return static_cast<host_id>(std::countr_zero(group));
  };
  switch (f.kind) {
    case fault_kind::isolated:
    case fault_kind::isolated_leader:
      return pairs_of_group(f.group, hosts);
    case fault_kind::one_way:
      return only(pairs_of_group(f.group, hosts), [&](host_id from, host_id to) {
        return is_in(f.group, f.detail % 2 == 0 ? to : from);
      });
    case fault_kind::halves:
    case fault_kind::bridge:
      return across(f.group, first_of(f.others), hosts);
    case fault_kind::ring:
    case fault_kind::chain:
    case fault_kind::star:
      return figure_of(f.kind, f.others, first_of(f.group), hosts);
    case fault_kind::partial:
      return some_of(f, f.others, hosts);
    case fault_kind::leader_sees_few:
    case fault_kind::cut:
      return between_groups(f, hosts);
    default:
      return {};
  }
}

}  // namespace

host_pairs all_pairs(const host_counts& hosts) {
  host_pairs pairs;
  for (host_id from = 0; from < hosts.all(); ++from) {
    for (host_id to = 0; to < hosts.all(); ++to) {
      if (from != to) pairs.emplace_back(from, to);
    }
  }
  return pairs;
}

host_pairs pairs_around(host_id one, const host_counts& hosts) {
  host_pairs pairs;
  for (host_id other = 0; other < hosts.all(); ++other) {
    if (other == one) continue;
    pairs.emplace_back(one, other);
    pairs.emplace_back(other, one);
  }
  return pairs;
}

host_pairs pairs_of_group(std::uint64_t group, const host_counts& hosts) {
  return only(all_pairs(hosts), [group](host_id from, host_id to) {
    return is_in(group, from) || is_in(group, to);
  });
}

host_pairs blocked_by(const fault& f, const host_counts& hosts, std::optional<host_id> leader) {
  if (f.aim == fault_aim::hosts) return blocked_among_nodes(f, hosts);
  const host_id one = f.target % hosts.replicas;
  const host_id nobody = hosts.all();
  const auto is_replica = [&](host_id host) {
    return host < hosts.replicas;
  };
  switch (f.kind) {
    case fault_kind::isolated:
      return pairs_around(one, hosts);
    case fault_kind::isolated_leader:
      return leader ? pairs_around(*leader, hosts) : host_pairs{};
    case fault_kind::one_way:
      return only(pairs_around(one, hosts), [&](host_id from, host_id to) {
        return (f.detail % 2 == 0 ? to : from) == one;
      });
    case fault_kind::client_cut:
      return pairs_around(hosts.replicas + f.target % hosts.clients, hosts);
    case fault_kind::clients_cut:
      return only(all_pairs(hosts), [&](host_id from, host_id to) {
        return is_replica(from) != is_replica(to);
      });
    case fault_kind::bridge:
      return across(f.group, one, hosts);
    case fault_kind::leader_sees_few:
      if (!leader) return {};
      return only(pairs_around(*leader, hosts), [&](host_id from, host_id to) {
        const host_id other = from == *leader ? to : from;
        return is_replica(other) && ((f.group >> other) & 1U) == 0;
      });
    case fault_kind::ring:
    case fault_kind::chain:
    case fault_kind::star:
      return figure_of(f.kind, bits_of(0, hosts.replicas), one, hosts);
    case fault_kind::partial:
      return some_of(f, bits_of(0, hosts.replicas), hosts);
    case fault_kind::cut:
      return between_groups(f, hosts);
    case fault_kind::halves:
      return across(f.group, nobody, hosts);
    default:
      return {};
  }
}

std::optional<host_id> common_host(const host_pairs& pairs) {
  if (pairs.empty()) return std::nullopt;
  for (const host_id one : {pairs.front().first, pairs.front().second}) {
    const bool in_all = std::all_of(pairs.begin(), pairs.end(), [one](const auto& pair) {
      return pair.first == one || pair.second == one;
    });
    if (in_all) return one;
  }
  return std::nullopt;
}

}  // namespace atomix::sim

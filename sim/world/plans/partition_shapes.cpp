// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/partition_shapes.hpp"

#include "sim/world/plans/fault_details.hpp"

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
    return is_cut(from, to) || (cuts_both_ways(f) && is_cut(to, from));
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
  prng rng{(f.target << 8U) ^ f.detail};
  const std::uint64_t quarters = quarters_cut_by(f);
  return only(all_pairs(hosts), [&](host_id from, host_id to) {
    const bool theirs = is_in(f.group, from) || is_in(f.group, to);
    return is_in(among, from) && is_in(among, to) && theirs && rng.chance(quarters, 4);
  });
}

// Names the hosts of a cluster's partition as one among users' hosts does: see
// node_fault_plan.hpp.
fault with_hosts(fault f, const host_counts& hosts, std::optional<host_id> leader) {
  using enum fault_kind;
  const std::uint64_t replicas = bits_of(0, hosts.replicas);
  const std::uint64_t one = bit_of(f.target % hosts.replicas);
  if (f.kind == cut) return f;
  f.others = f.kind == halves ? 0 : f.kind == bridge ? one : replicas;
  if (f.kind == leader_sees_few) f.others &= ~f.group;
  if (f.kind == clients_cut) f.others = ~replicas;
  if (f.kind == leader_sees_few || f.kind == clients_cut) f.detail = 0;  // both ways
  if (f.kind == isolated_leader || f.kind == leader_sees_few) {
    f.group = leader ? bit_of(*leader) : 0;
  } else if (f.kind == client_cut) {
    f.group = bit_of(hosts.replicas + f.target % hosts.clients);
  } else if (f.kind != halves && f.kind != bridge && f.kind != partial) {
    f.group = f.kind == clients_cut ? replicas : one;
  }
  return f;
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
  return pairs_of_group(bit_of(one), hosts);
}

host_pairs pairs_of_group(std::uint64_t group, const host_counts& hosts) {
  return only(all_pairs(hosts), [group](host_id from, host_id to) {
    return is_in(group, from) || is_in(group, to);
  });
}

host_pairs blocked_by(
    const fault& planned, const host_counts& hosts, std::optional<host_id> leader) {
  const fault f = planned.aim == fault_aim::hosts ? planned : with_hosts(planned, hosts, leader);
  const auto first_of = [](std::uint64_t group) {
    return static_cast<host_id>(std::countr_zero(group));
  };
  switch (f.kind) {
    case fault_kind::isolated:
    case fault_kind::isolated_leader:
    case fault_kind::client_cut:
      return pairs_of_group(f.group, hosts);
    case fault_kind::one_way:
      return only(pairs_of_group(f.group, hosts), [&](host_id from, host_id to) {
        return is_in(f.group, cuts_incoming(f) ? to : from);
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
    default:
      return has_trait<kind_facts::partitions>(f.kind) ? between_groups(f, hosts) : host_pairs{};
  }
}

std::optional<host_id> common_host(const host_pairs& pairs) {
  if (pairs.empty()) return std::nullopt;
  for (const host_id one : {pairs.front().first, pairs.front().second}) {
    const bool in_all = std::ranges::all_of(
        pairs, [one](const auto& pair) { return pair.first == one || pair.second == one; });
    if (in_all) return one;
  }
  return std::nullopt;
}

}  // namespace atomix::sim

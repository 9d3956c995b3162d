// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_words.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <bit>

namespace atomix::sim {
namespace {

/// Further links are only counted, because a longer list is unreadable.
constexpr std::size_t links_named = 6;

bool has_pair(const host_pairs& pairs, host_id from, host_id to) {
  return std::find(pairs.begin(), pairs.end(), std::pair{from, to}) != pairs.end();
}

/// Describes that `one` and the `others` cannot reach each other in either direction.
std::string words_of_both_ways(
    host_id one, const std::vector<host_id>& others, const host_counts& hosts) {
  if (hosts.all() == 2) return "cut from " + names_of(others, hosts);
  if (others.size() + 1 == hosts.all()) return "is cut off from all hosts";
  std::vector<host_id> left;
  for (host_id replica = 0; replica < hosts.replicas; ++replica) {
    const bool gone = std::find(others.begin(), others.end(), replica) != others.end();
    if (replica != one && !gone) left.push_back(replica);
  }
  const bool among_replicas = one < hosts.replicas && others.back() < hosts.replicas;
  if (!among_replicas || left.size() >= others.size()) return "cut from " + names_of(others, hosts);
  if (left.empty()) return "reaches no other replica";
  return "reaches no replica but " + names_of(left, hosts);
}

/// Describes `cut`, in which every link begins or ends at `one`.
std::string words_around(host_id one, const host_pairs& cut, const host_counts& hosts) {
  std::vector<host_id> unheard;  // hosts that `one` does not hear
  std::vector<host_id> deaf;     // hosts that do not hear `one`
  for (host_id other = 0; other < hosts.all(); ++other) {
    if (has_pair(cut, other, one)) unheard.push_back(other);
    if (has_pair(cut, one, other)) deaf.push_back(other);
  }
  if (unheard == deaf) return words_of_both_ways(one, deaf, hosts);
  const auto side = [&](const std::vector<host_id>& others, const char* all, const char* some) {
    return others.size() + 1 == hosts.all() ? std::string{all} : some + names_of(others, hosts);
  };
  std::string incoming = side(unheard, "receives nothing", "does not receive from ");
  std::string outgoing = side(deaf, "cannot send", "cannot send to ");
  if (deaf.empty()) return incoming;
  return unheard.empty() ? outgoing : incoming + ", " + outgoing;
}

std::string words_of_sides(const fault& f, const host_counts& hosts) {
  std::vector<host_id> sides[2];
  const bool joined = f.kind == fault_kind::bridge;
  const host_id bridge = f.aim == fault_aim::hosts
                             ? static_cast<host_id>(std::countr_zero(f.others))
                             : f.target % hosts.replicas;
  for (host_id host = 0; host < hosts.all(); ++host) {
    if (!joined || host != bridge) sides[(f.group >> host) & 1U].push_back(host);
  }
  const std::string both = names_of(sides[1], hosts) + " | " + names_of(sides[0], hosts);
  return joined ? both + ", joined by " + hosts.name_of(bridge) : both;
}

std::string words_of_each(const host_pairs& cut, const host_counts& hosts) {
  std::vector<std::string> links;
  for (const auto& [from, to] : cut) {
    const bool both = has_pair(cut, to, from);
    if (both && to < from) continue;
    links.push_back(hosts.name_of(from) + (both ? "-" : "->") + hosts.name_of(to));
  }
  if (links.size() > links_named) {
    std::uint64_t ends = 0;
    for (const auto& [from, to] : cut)
      ends |= bit_of(from) | bit_of(to);
    return absl::StrCat(links.size(), " links cut among ", names_of(hosts_in(ends), hosts));
  }
  return absl::StrJoin(links, ", ") + " cut";
}

}  // namespace

std::string names_of(const std::vector<host_id>& who, const host_counts& hosts) {
  std::string names;
  for (const host_id host : who)
    absl::StrAppend(&names, names.empty() ? "" : ", ", hosts.name_of(host));
  return names;
}

told_fault words_of_cut(const fault& f, const host_pairs& cut, const host_counts& hosts) {
  if (const auto one = common_host(cut)) return {{*one}, words_around(*one, cut, hosts)};
  switch (f.kind) {
    case fault_kind::halves:
    case fault_kind::bridge:
      return {{}, words_of_sides(f, hosts)};
    case fault_kind::clients_cut:
      return {{}, "all clients cut from all replicas"};
    default:
      return {{}, words_of_each(cut, hosts)};
  }
}

told_fault words_of_links(const fault& f, const host_pairs& worse, const link_quality& quality) {
  told_fault told;
  if (const auto one = common_host(worse)) told.who.push_back(*one);
  const auto share = [](std::uint32_t ppm, const char* what) {
    return absl::StrCat(ppm / 1'000, " of 1000 messages ", what);
  };
  if (f.kind == fault_kind::clogged) {
    told.words = "has all its messages held back until the fault ends";
  } else if (quality.bytes_per_second != 0) {
    told.words = absl::StrCat("sends and receives ", quality.bytes_per_second, " bytes a second");
  } else if (quality.corrupt_ppm != 0) {
    told.words = share(quality.corrupt_ppm, "altered");
  } else if (quality.lost_ppm != 0 && f.kind != fault_kind::slow_link) {
    told.words = share(quality.lost_ppm, "lost");
  } else {
    const double delay_ms = static_cast<double>(quality.base) / static_cast<double>(millisecond);
    told.words = absl::StrCat("sends and receives ", delay_ms, " ms late");
  }
  return told;
}

}  // namespace atomix::sim

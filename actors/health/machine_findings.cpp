// SPDX-License-Identifier: Apache-2.0
#include "actors/health/machine_findings.hpp"

#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>
#include <string>

namespace atomix::actors {
namespace health_rules {
namespace {

using differences_by_member = std::map<std::string, const state_difference*>;

// Collects the differences in both directions, because a member that differs may have stopped.
std::map<std::string, differences_by_member> all_differences(const std::vector<server>& servers) {
  std::map<std::string, differences_by_member> all;
  for (const server& s : servers) {
    for (const state_difference& d : s.status->differences) {
      all[s.status->name][d.member] = &d;
      all[d.member].emplace(s.status->name, &d);
    }
  }
  return all;
}

const server* server_named(const std::string& name, const std::vector<server>& servers) {
  const auto found =
      std::ranges::find(servers, name, [](const server& s) { return s.status->name; });
  return found == servers.end() ? nullptr : &*found;
}

health_finding odd_state(
    const std::string& name,
    const differences_by_member& from,
    const std::vector<server>& servers) {
  const state_difference& first = *from.begin()->second;
  const auto name_of_other = [](std::string* out, const auto& each) {
    out->append(escaped(each.first));
  };
  const std::string predicate = absl::Substitute(
      "has another state of resource '$0' than $1, after entry $2$3. Read its log, and find out "
      "which state is right before you empty any data directory.",
      escaped(first.resource),
      absl::StrJoin(from, " and ", name_of_other),
      first.index,
      from.size() > 1 ? ". Their states may be copies of one wrong state" : "");
  if (const server* const s = server_named(name, servers))
    return about(*s, health_issue::states_differ, predicate);
  return {health_issue::states_differ, name, "", absl::StrCat(escaped(name), " ", predicate)};
}

health_finding full_store(const full_stores& full) {
  return {
      health_issue::store_full,
      "",
      "",
      absl::Substitute(
          "The store '$0$1 full or nearly so, and will refuse puts. Remove keys, or raise the "
          "quota with: atomix store configure NAME --quota SIZE",
          escaped(full.first),
          full.count == 1 ? "' is" : absl::StrCat("' and ", full.count - 1, " more are"))};
}

health_finding unfinished_import(const std::string& store) {
  return {
      health_issue::importing,
      "",
      "",
      absl::Substitute(
          "The store '$0' refuses calls, because an import is unfinished. If the import has "
          "stopped, repeat it with --catch-up, or delete the store.",
          escaped(store))};
}

}  // namespace

std::vector<health_finding> faults_of_machines(const std::vector<server>& servers) {
  std::vector<health_finding> found;
  const auto all = all_differences(servers);
  for (const auto& [name, from] : all) {
    const auto was_outvoted = [&, count = from.size()](const auto& other) {
      return all.at(other.first).size() > count && server_named(other.first, servers) == nullptr;
    };
    if (!std::ranges::all_of(from, was_outvoted)) found.push_back(odd_state(name, from, servers));
  }
  const auto has_unmigrated = [](const server& s) {
    return s.status->unmigrated.count > 0;
  };
  if (const auto s = std::ranges::find_if(servers, has_unmigrated); s != servers.end())
    found.push_back({health_issue::not_migrated, "", "", migration_sentences(*s->status)});
  const auto newest =
      std::ranges::max_element(servers, {}, [](const server& s) { return s.status->applied; });
  if (newest != servers.end() && newest->status->full.count > 0)
    found.push_back(full_store(newest->status->full));
  if (newest != servers.end() && !newest->status->unfinished_import.empty())
    found.push_back(unfinished_import(newest->status->unfinished_import));
  for (const server& s : servers) {
    if (s.status->refuses_data.empty()) continue;
    const std::string why = escaped(s.status->refuses_data, sentence_bytes_max);
    found.push_back({health_issue::no_space, "", "", absl::StrCat("The leader says: ", why, ".")});
  }
  return found;
}

}  // namespace health_rules

std::vector<state_difference> differences_from(
    const std::string& member, const member_answers& given) {
  std::vector<health_rules::server> servers;
  for (const auto& [endpoint, answer] : given)
    if (answer.ok()) servers.push_back({endpoint, &*answer});
  auto all = health_rules::all_differences(servers);
  std::vector<state_difference> found;
  for (const auto& [other, d] : all[member])
    found.push_back({other, d->resource, d->index});
  return found;
}

std::string migration_sentences(const member_status& member) {
  const auto& [count, first] = member.unmigrated;
  if (count == 0) return {};
  return absl::Substitute(
      "The migration of resource '$0$1 has failed; the members have logged why. Nothing is lost: "
      "such a resource keeps its state and its earlier version. Correct migrate() in a new version "
      "of the type, or delete the resource.",
      escaped(first),
      count == 1 ? "'" : absl::StrCat("' and of ", count - 1, " more"));
}

std::string exception_sentences(const member_answers& given) {
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [endpoint, answer] : given) {
    if (answer.ok() && answer->machine_exceptions > 0)
      counts[escaped(answer->name)] = answer->machine_exceptions;
  }
  if (counts.empty()) return {};
  return absl::Substitute(
      "State machines have thrown exceptions since the members started ($0). See their logs.",
      absl::StrJoin(counts, ", ", absl::PairFormatter(": ")));
}

}  // namespace atomix::actors

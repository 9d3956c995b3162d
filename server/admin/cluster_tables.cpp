// SPDX-License-Identifier: Apache-2.0
#include "server/admin/cluster_tables.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::server {
namespace {

const char* name_of_standing(session_info::standing state) {
  switch (state) {
    case session_info::standing::connected:
      return "connected";
    case session_info::standing::disconnected:
      return "disconnected";
    case session_info::standing::closed:
      return "closed";
  }
  return "";
}

record space_row(const member_status& s) {
  return {
      {"member", s.name},
      {"log_bytes", s.log_bytes},
      {"snapshot_bytes", s.snapshot_bytes},
      {"quota_bytes", s.quota_bytes == 0 ? field::datum{} : field::datum{s.quota_bytes}},
      {"disk_free_bytes", s.disk_free_bytes ? field::datum{*s.disk_free_bytes} : field::datum{}}};
}

record version_row(const member_status& s, const member_status* leader) {
  record row{{"member", s.name}, {"version", s.version}, {"features_lacking", {}}};
  if (leader == nullptr) return row;
  const auto lacks = [&s](const pending_feature& feature) {
    return std::ranges::contains(feature.lacking, s.name);
  };
  row.back().value =
      static_cast<std::uint64_t>(std::ranges::count_if(leader->pending_features, lacks));
  return row;
}

}  // namespace

record session_row(const session_info& session) {
  return {
      {"session", session.id},
      {"state", std::string(name_of_standing(session.state))},
      {"timeout_ms", session.timeout_ms},
      {"left_ms", session.left_ms},
      {"principal", unless_empty(session.principal)},
      {"address", unless_empty(session.address)},
      {"label", unless_empty(session.label)}};
}

void add_cluster_tables(
    const actors::member_answers& members, const member_status& resources, overview& view) {
  overview::table counts{"resources", {}};
  for (const auto& [type, count] : resources.resource_counts)
    counts.rows.push_back({{"type", type}, {"count", count}});
  std::vector<const member_status*> by_name;
  for (const auto& [endpoint, answer] : members)
    if (answer.ok()) by_name.push_back(&*answer);
  std::ranges::stable_sort(by_name, {}, &member_status::name);
  overview::table space{"space", {}};
  overview::table versions{"versions", {}};
  for (const member_status* const each : by_name) {
    space.rows.push_back(space_row(*each));
    versions.rows.push_back(version_row(*each, actors::leader_in(members)));
  }
  overview::table sessions{"sessions", {}};
  for (const session_info& each : resources.session_list)
    sessions.rows.push_back(session_row(each));
  if (!sessions.rows.empty() && sessions.rows.size() < resources.sessions) {
    absl::StrAppend(
        &view.summary, " Only the oldest ", sessions.rows.size(), " sessions are shown.");
  }
  for (overview::table* const each : {&counts, &space, &versions, &sessions})
    view.tables.push_back(std::move(*each));
}

}  // namespace atomix::server

// SPDX-License-Identifier: Apache-2.0
#include "server/admin/overview.hpp"

#include "server/admin/cluster_tables.hpp"
#include "server/admin/lag.hpp"
#include "server/admin/resource_tables.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/time/time.h>

#include <algorithm>
#include <numeric>

namespace atomix::server {
namespace {

latency_histogram growth(latency_histogram now, const latency_histogram& before) {
  if (now.sum_us < before.sum_us) return now;  // the member has restarted
  for (std::size_t i = 0; i < now.counts.size(); ++i)
    now.counts[i] -= std::min(now.counts[i], before.counts[i]);
  return now;
}

std::uint64_t total_of(const latency_histogram& h) {
  return std::accumulate(h.counts.begin(), h.counts.end(), std::uint64_t{0});
}

// Returns the 99th percentile, interpolated within its bucket as Prometheus does.
field::datum p99_ms(const latency_histogram& h) {
  if (total_of(h) == 0) return {};
  double rank = 0.99 * static_cast<double>(total_of(h));
  double low = 0;
  for (std::size_t i = 0; i < latency_histogram::bounds_us.size(); ++i) {
    const double high = static_cast<double>(latency_histogram::bounds_us[i]) / 1000;
    const auto count = static_cast<double>(h.counts[i]);
    if (rank <= count) return low + (high - low) * rank / count;
    rank -= count;
    low = high;
  }
  return low;
}

record row_of_silent(
    const std::string& name, const std::string& endpoint, const member_status* leader) {
  return {
      {"member", name.empty() ? "?" : name},
      {"role", std::string("unreachable")},
      {"lag", lag_of(name, leader)},
      {"writes_per_s", {}},
      {"write_p99_ms", {}},
      {"sync_p99_ms", {}},
      {"address", unless_empty(endpoint)},
      {"health", std::string(actors::name_of_issue(actors::health_issue::silent))}};
}

void add_health(const actors::cluster_health& health, overview& view) {
  view.is_healthy = health.is_good();
  view.verdict = actors::verdict_sentences(health);
  view.findings = health.problems;
  view.findings.insert(view.findings.end(), health.notes.begin(), health.notes.end());
  view.survives = health.survives;
  view.cluster_uuid = health.uuid;
}

}  // namespace

std::string overview::json() const {
  std::string text = json_text(record{{"summary", summary}, {"healthy", is_healthy}});
  for (const table& t : tables)
    text.insert(text.size() - 1, absl::StrCat(",\"", t.title, "\":", json_text(t.rows)));
  std::vector<record> listed;
  listed.reserve(findings.size());
  for (const actors::health_finding& f : findings) {
    listed.push_back(
        {{"issue", std::string(actors::name_of_issue(f.issue))},
         {"member", f.member},
         {"text", f.sentence}});
  }
  text.pop_back();
  record health{{"verdict", verdict}, {"survives", survives}, {"cluster_uuid", cluster_uuid}};
  if (!server.empty()) health.push_back({"server", server});
  absl::StrAppend(&text, ",\"findings\":", json_text(listed), ",", json_text(health).substr(1));
  return text;
}

record overview_builder::row_of(
    const member_status& member, const std::string& endpoint, const examination& found) const {
  const member_status* const leader =
      member.role == "leader" ? &member : actors::leader_in(found.answers);
  const sample& oldest = samples_.front();
  const bool has_past = samples_.size() > 1 && oldest.by_endpoint.contains(endpoint);
  const member_activity before = has_past ? oldest.by_endpoint.at(endpoint) : member_activity{};
  const latency_histogram writes = growth(member.activity.writes, before.writes);
  const std::chrono::duration<double> passed = samples_.back().when - oldest.when;
  field::datum rate;
  if (has_past && &member == leader) rate = static_cast<double>(total_of(writes)) / passed.count();
  return {
      {"member", member.name},
      {"role", member.role},
      {"lag", lag_of(member, leader)},
      {"writes_per_s", rate},
      {"write_p99_ms", p99_ms(writes)},
      {"sync_p99_ms", p99_ms(growth(member.activity.syncs, before.syncs))},
      {"address", endpoint},
      {"health", health_word(found.health, endpoint)}};
}

overview overview_builder::next(const examination& found, const member_status& resources) {
  const actors::member_answers& members = found.answers;
  const auto now = std::chrono::steady_clock::now();
  samples_.push_back({now, {}});
  while (samples_.size() > 2 && now - samples_.front().when > std::chrono::seconds{10})
    samples_.pop_front();
  const member_status* const leader = actors::leader_in(members);
  std::vector<record> rows;
  for (const auto& [endpoint, answer] : members) {
    rows.push_back(
        answer.ok() ? row_of(*answer, endpoint, found)
                    : row_of_silent(actors::name_at(members, endpoint), endpoint, leader));
    if (answer.ok()) samples_.back().by_endpoint[endpoint] = answer->activity;
  }
  for (const std::string& name : actors::members_without_address(members))
    rows.push_back(row_of_silent(name, "", leader));
  std::stable_sort(rows.begin(), rows.end(), [](const record& a, const record& b) {
    return a[0].value < b[0].value;
  });
  const std::size_t up = samples_.back().by_endpoint.size();
  overview view{"No leader.", false, {{"members", rows}}};
  add_health(found.health, view);
  if (leader != nullptr) {
    const auto age = absl::FormatDuration(absl::Seconds(leader->activity.leader_for_ms / 1000 + 1));
    view.summary = absl::StrFormat(
        "%s has led for %s, in term %d. Sessions: %d.",
        leader->name,
        age,
        leader->term,
        leader->sessions);
  }
  absl::StrAppend(&view.summary, " Members up: ", up, " of ", rows.size(), ".");
  add_resource_tables(resources, view);
  add_cluster_tables(members, resources, view);
  return view;
}

}  // namespace atomix::server

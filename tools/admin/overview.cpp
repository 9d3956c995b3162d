// SPDX-License-Identifier: Apache-2.0
#include "tools/admin/overview.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/time/time.h>

#include <algorithm>
#include <numeric>

namespace atomix::tools {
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

// Interpolated within its bucket, as Prometheus does it.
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

std::string name_at(const member_answers& members, const std::string& endpoint) {
  for (const auto& [asked, answer] : members) {
    if (!answer.ok()) continue;
    for (const member_status::peer& peer : answer->members)
      if (peer.address == endpoint) return peer.name;
  }
  return "?";
}

void add_holder_tables(std::vector<resource_holder> holders, overview& view) {
  std::sort(
      holders.begin(), holders.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  std::vector<overview::table> tables{{"locks", {}}, {"elections", {}}, {"groups", {}}};
  for (const resource_holder& h : holders) {
    if (h.type == "lock") {
      tables[0].rows.push_back(
          {{"lock", h.name}, {"holder", h.holder}, {"token", h.token}, {"waiting", h.count}});
    } else if (h.type == "election") {
      tables[1].rows.push_back(
          {{"election", h.name},
           {"leader", h.holder},
           {"epoch", h.token},
           {"candidates", h.count}});
    } else if (h.type == "group") {
      tables[2].rows.push_back(
          {{"group", h.name},
           {"leader", h.holder},
           {"size", h.count},
           {"members", absl::StrJoin(h.members, ", ")}});
    }
  }
  for (overview::table& t : tables) {
    if (t.rows.size() >= resource_holder::reported_max) {
      absl::StrAppend(
          &view.summary, " Only the oldest ", t.rows.size(), " ", t.title, " are shown.");
    }
    view.tables.push_back(std::move(t));
  }
}

}  // namespace

std::string overview::json() const {
  std::string text = json_text(record{{"summary", summary}, {"healthy", is_healthy}});
  for (const table& t : tables)
    text.insert(text.size() - 1, absl::StrCat(",\"", t.title, "\":", json_text(t.rows)));
  return text;
}

record overview_builder::row_of(
    const member_status& member, const std::string& endpoint, const member_status* leader) const {
  const sample& oldest = samples_.front();
  const bool has_past = samples_.size() > 1 && oldest.by_name.contains(member.name);
  const member_activity before = has_past ? oldest.by_name.at(member.name) : member_activity{};
  const latency_histogram writes = growth(member.activity.writes, before.writes);
  const std::chrono::duration<double> passed = samples_.back().when - oldest.when;
  field::datum rate;
  if (has_past && &member == leader) rate = static_cast<double>(total_of(writes)) / passed.count();
  return {
      {"member", member.name},
      {"role", member.role},
      {"lag", lag_of(member.name, leader)},
      {"writes_per_s", rate},
      {"write_p99_ms", p99_ms(writes)},
      {"sync_p99_ms", p99_ms(growth(member.activity.syncs, before.syncs))},
      {"address", endpoint}};
}

overview overview_builder::next(
    const member_answers& members, const std::vector<resource_holder>& holders) {
  const auto now = std::chrono::steady_clock::now();
  samples_.push_back({now, {}});
  while (samples_.size() > 2 && now - samples_.front().when > std::chrono::seconds{10})
    samples_.pop_front();
  const member_status* const leader = leader_in(members);
  std::vector<record> rows;
  for (const auto& [endpoint, answer] : members) {
    member_status silent;
    silent.name = name_at(members, endpoint);
    silent.role = "unreachable";
    rows.push_back(row_of(answer.ok() ? *answer : silent, endpoint, leader));
    if (answer.ok()) samples_.back().by_name[answer->name] = answer->activity;
  }
  std::sort(rows.begin(), rows.end(), [](const record& a, const record& b) {
    return a[0].value < b[0].value;
  });
  const std::size_t up = samples_.back().by_name.size();
  overview view{"No leader.", leader != nullptr && up == members.size(), {{"members", rows}}};
  if (leader != nullptr) {
    view.summary = absl::StrCat(
        leader->name,
        " has led for ",
        absl::FormatDuration(absl::Seconds(leader->activity.leader_for_ms / 1000 + 1)),
        ", in term ",
        leader->term,
        ". Sessions: ",
        leader->sessions,
        ".");
  }
  absl::StrAppend(&view.summary, " Members up: ", up, " of ", members.size(), ".");
  add_holder_tables(holders, view);
  return view;
}

}  // namespace atomix::tools

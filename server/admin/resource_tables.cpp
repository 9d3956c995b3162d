// SPDX-License-Identifier: Apache-2.0
#include "server/admin/resource_tables.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <array>
#include <map>

namespace atomix::server {
namespace {

struct type_table {
  const char* type;                       // the type's name in its state machine
  const char* title;                      // also a key of the JSON
  const char* name_column;                // the type's name on the command line
  const char* sessions_column = nullptr;  // null: the table lists no sessions
};

// Types that make processes wait come first, because a terminal shows only the first lines.
constexpr std::array<type_table, 16> type_tables{{
    {"lock", "locks", "lock"},
    {"election", "elections", "election"},
    {"group", "groups", "group"},
    {"atomix.semaphore", "semaphores", "semaphore", "holders"},
    {"atomix.shared_lock", "shared_locks", "shared_lock", "holders"},
    {"atomix.barrier", "barriers", "barrier", "waiters"},
    {"tasks", "tasks", "tasks"},
    {"queue", "queues", "queue"},
    {"topic", "topics", "topic"},
    {"bus", "buses", "bus"},
    {"atomix.store", "stores", "store"},
    {"map", "maps", "map"},
    {"multimap", "multimaps", "multimap"},
    {"set", "sets", "set"},
    {"value", "values", "value"},
    {"counter", "counters", "counter"},
}};

// Returns the table of a built-in type; null for a user's type.
const type_table* table_for(const std::string& type) {
  for (const type_table& table : type_tables)
    if (type == table.type) return &table;
  return nullptr;
}

// Returns the columns after the name.
record details_of(const resource_holder& h) {
  const field label{"label", unless_empty(h.label)};
  if (h.type == "lock")
    return {{"holder", h.holder}, {"token", h.token}, {"waiting", h.count}, label};
  if (h.type == "election")
    return {{"leader", h.holder}, {"epoch", h.token}, {"candidates", h.count}, label};
  const std::string members = absl::StrJoin(h.members, ", ");
  if (h.type == "group")
    return {{"leader", h.holder}, {"size", h.count}, {"members", members}, label};
  record line{{"holder", h.holder}, {"token", h.token}, {"count", h.count}};
  if (!members.empty()) line.push_back({"members", members});
  if (!h.label.empty()) line.push_back(label);
  return line;
}

record details_of(const resource_summary& s) {
  record line;
  for (const resource_summary::figure& f : s.figures)
    line.push_back({f.name, f.value});
  const type_table* const table = table_for(s.type);
  if (table != nullptr && table->sessions_column != nullptr) {
    line.push_back({table->sessions_column, unless_empty(s.sessions)});
    line.push_back({"label", unless_empty(s.labels)});
  }
  if (table == nullptr && !s.sessions.empty()) line.push_back({"sessions", s.sessions});
  if (table == nullptr && !s.labels.empty()) line.push_back({"label", s.labels});
  return line;
}

using details_by_name = std::multimap<std::string, record>;  // long names are cut, and may repeat

overview::table table_of_type(const type_table& layout, const details_by_name& all) {
  overview::table table{layout.title, {}};
  for (const auto& [name, details] : all) {
    record& row = table.rows.emplace_back(record{{layout.name_column, name}});
    row.insert(row.end(), details.begin(), details.end());
    row.resize(table.rows.front().size());  // a user's type may have a built-in name
  }
  return table;
}

overview::table table_of_others(const std::map<std::string, details_by_name>& by_type) {
  const auto append = [](std::string* text, const field& f) {
    absl::StrAppend(text, f.key, ": ", to_text(f.value));
  };
  overview::table table{"others", {}};
  for (const auto& [type, all] : by_type) {
    if (table_for(type) != nullptr) continue;
    for (const auto& [name, details] : all) {
      const std::string text = absl::StrJoin(details, ", ", append);
      table.rows.push_back({{"resource", name}, {"type", type}, {"details", unless_empty(text)}});
    }
  }
  return table;
}

}  // namespace

void add_resource_tables(const member_status& from, overview& view) {
  std::map<std::string, details_by_name> by_type;
  for (const resource_holder& h : from.holders)
    by_type[h.type].emplace(h.name, details_of(h));
  for (const resource_summary& s : from.summaries)
    by_type[s.type].emplace(s.name, details_of(s));
  for (const type_table& layout : type_tables)
    view.tables.push_back(table_of_type(layout, by_type[layout.type]));
  view.tables.push_back(table_of_others(by_type));
  for (const auto& [type, all] : by_type) {
    if (all.size() < resource_holder::reported_max) continue;
    const type_table* const layout = table_for(type);
    const std::string title = layout != nullptr ? layout->title : "of the type " + type;
    absl::StrAppend(&view.summary, " Only the oldest ", all.size(), " ", title, " are shown.");
  }
}

}  // namespace atomix::server

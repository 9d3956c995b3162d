// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier_view.hpp"

#include "actors/rules/session_token.hpp"

#include "resources/access/rules.hpp"
#include "resources/machine/thrown_text.hpp"

#include <absl/strings/str_cat.h>

#include <new>

namespace atomix::actors {
namespace {

std::string shortened(std::string_view label) {
  constexpr std::size_t shown_bytes_max = 200;
  return std::string(label.substr(0, shown_bytes_max));
}

std::string session_label(const log_applier& state, session_id session) {
  const auto principal = session_token::parse(state.sessions().token_of(session)).principal;
  return absl::StrCat(principal, principal.empty() ? "" : ", ", "session ", session.value());
}

// Calls `ask`, and returns nothing if it throws: a status request must not end the replica.
template <class View>
std::optional<View> unless_thrown(
    const resources::machine_host& host,
    std::optional<View> (resources::machine_host::*ask)() const) {
  try {
    return (host.*ask)();
  } catch (const std::bad_alloc&) {
    return std::nullopt;
  } catch (...) {
    static_cast<void>(resources::text_of_exception());  // rethrows what must not be caught
    return std::nullopt;
  }
}

void describe(const log_applier& state, const resources::holder_view& held, resource_holder& into) {
  const bool shows_name = !held.name.empty() || held.session.is_none();
  into.holder = shows_name ? shortened(held.name) : session_label(state, held.session);
  into.session = held.session.value();
  into.token = held.token;
  into.count = held.count;
  for (const auto& m : held.members) {
    if (into.members.size() == resource_holder::reported_max) break;
    into.members.push_back(shortened(m.name) + (m.is_away ? " (away)" : ""));
  }
}

void describe(
    const log_applier& state, const resources::summary_view& summary, resource_summary& into) {
  for (const auto& f : summary.figures)
    into.figures.push_back({shortened(f.name), f.value});
  for (std::size_t i = 0; i < summary.sessions.size(); ++i) {
    const bool is_beyond = i == resources::summary_view::sessions_max;
    absl::StrAppend(
        &into.sessions,
        i == 0 ? "" : "; ",
        is_beyond ? "..." : session_label(state, summary.sessions[i]));
    if (is_beyond) break;
  }
}

void add_resources(const log_applier& state, applier_view& view) {
  struct counts {
    std::size_t listed = 0;
    std::size_t total = 0;
  };
  std::map<std::string_view, counts> count_by_type;
  for (const auto& [number, slot] : state.table().slots()) {
    const std::string_view type = slot.host->type_name();
    if (type == resources::access::system_name) continue;
    auto& [count, total] = count_by_type[type];
    ++total;
    if (count == resource_holder::reported_max) continue;
    if (const auto held = unless_thrown(*slot.host, &resources::machine_host::holder)) {
      ++count;
      view.holders.push_back({std::string(type), shortened(state.name_of(number)), ""});
      describe(state, *held, view.holders.back());
    } else if (const auto summary = unless_thrown(*slot.host, &resources::machine_host::summary)) {
      ++count;
      view.summaries.push_back({std::string(type), shortened(state.name_of(number))});
      describe(state, *summary, view.summaries.back());
      view.summarized.push_back(summary->sessions);
    }
  }
  for (const auto& [type, each] : count_by_type)
    view.resource_counts.emplace(type, each.total);
}

}  // namespace

std::vector<resources::holder_view::member> holders_of(const resources::machine_host& host) {
  std::vector<resources::holder_view::member> found;
  if (const auto held = unless_thrown(host, &resources::machine_host::holder)) {
    found = held->members;
    if (found.empty()) found.push_back({.name = {}, .session = held->session});
  } else if (const auto summary = unless_thrown(host, &resources::machine_host::summary)) {
    for (const session_id session : summary->sessions)
      found.push_back({.name = {}, .session = session});
  }
  return found;
}

applier_view view_of(const log_applier& state, const view_request& wanted) {
  applier_view view{state.applied(), state.sessions().size(), state.directory().size()};
  view.bytes_applied = state.bytes_applied();
  view.changed = state.changed();
  if (wanted.with_holders) add_resources(state, view);
  for (const auto& s : state.sessions().after(wanted.sessions_after, wanted.sessions_max)) {
    const std::string principal{session_token::principal_in(s.token)};
    view.session_list.push_back({s.id, principal, s.timeout_ms, s.end, s.is_expiring});
  }
  if (wanted.with_queues) view.queues = state.sessions().queues();
  if (const auto& left = state.table().unmigrated(); !left.empty())
    view.unmigrated = {left.size(), state.name_of(*left.begin())};
  if (const auto& full = state.table().full(); !full.empty())
    view.full = {full.size(), shortened(state.name_of(*full.begin()))};
  if (const auto& importing = state.table().importing(); !importing.empty())
    view.unfinished_import = shortened(state.name_of(*importing.begin()));
  return view;
}

}  // namespace atomix::actors

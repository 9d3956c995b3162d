// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/query_result.hpp"

#include "actors/applier/applier_view.hpp"
#include "actors/base/parse.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/session.pb.h"

#include "instrumentation/limit.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

namespace atomix::actors {
namespace {

void list_holders(
    const log_applier& state,
    resource_number number,
    const log::CatalogPart& wanted,
    log::Catalog& into) {
  constexpr int holders_max = 10'000;
  const auto add = [&into](session_id session, std::string_view member) {
    if (into.holders_size() == holders_max) return;
    log::Catalog::Holder& added = *into.add_holders();
    added.set_session(session.value());
    added.set_member(std::string{member});
  };
  // Do not show a reader of this resource the sessions that use only other resources.
  for (const std::uint64_t id : wanted.sessions()) {
    if (std::ranges::binary_search(state.directory().at(number).users, session_id{id}))
      add(session_id{id}, {});
  }
  if (!wanted.sessions().empty()) return;
  for (const auto& holder : holders_of(*state.table().slots().at(number).host))
    add(holder.session, holder.name);
}

// Lists all resources, one page of them, or the one that the query names.
resources::query_result list_resources(const log_applier& state, const query_order& q) {
  const resources::directory& all = state.directory();
  const auto& names = all.names();
  const log::CatalogPart part = parse<log::CatalogPart>(q.operation).value_or(log::CatalogPart{});
  auto first = part.after() < part.prefix() ? names.lower_bound(part.prefix())
                                            : names.upper_bound(part.after());
  auto last = names.end();
  if (!q.name.empty()) std::tie(first, last) = names.equal_range(q.name);
  log::Catalog catalog;
  for (auto i = first; i != last && i->first.starts_with(part.prefix()); ++i) {
    if (part.limit() != 0 && std::cmp_equal(catalog.resources_size(), part.limit())) break;
    const auto& [name, type, users] = all.at(i->second);
    if (all.at(i->second).is_provisional()) continue;
    if (type == resources::access::system_name || (q.is_visible && !q.is_visible(name))) continue;
    auto* r = catalog.add_resources();
    r->set_name(name);
    r->set_type(type);
    if (part.with_holders() && !q.name.empty()) list_holders(state, i->second, part, catalog);
  }
  if (catalog.ByteSizeLong() <= bytes_limit(resources::answer_bytes_max))
    return {absl::StatusCode::kOk, {}, catalog.SerializeAsString()};
  const absl::Status too_large = resources::answer_too_large();
  return {too_large.code(), std::string(too_large.message()), {}};
}

}  // namespace

bool asks_for_holders(const query_order& q) {
  if (!q.type.empty() || q.name.empty() || q.operation == until_events_are_handled) return false;
  return parse<log::CatalogPart>(q.operation).value_or(log::CatalogPart{}).with_holders();
}

query_plan plan_query(const log_applier& state, const query_order& q) {
  ATOMIX_CHECK(state.applied() == state.reached().id.index, "queries are answered between runs");
  if (q.type.empty() && q.operation == until_events_are_handled) return resources::query_result{};
  if (q.type.empty()) return list_resources(state, q);
  // Check again: the gateway may have checked the query against older rules.
  if (const absl::Status denied =
          state.rules().check_query(state.sessions(), q, state.planner().registry());
      !denied.ok())
    return resources::query_result{denied.code(), std::string(denied.message()), {}};
  return state.planner().plan_query(
      state.directory(), {q.name, q.type}, q.session, state.reached().time, q.operation);
}

resources::query_result ask_machine(
    const resources::machine_host& host, const query_order& q, log_time now) {
  resources::query_result result = host.query_again(q.session, now, q.operation, q.first_touch);
  name_failures(result, q.name);
  return result;
}

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/query_result.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/session.pb.h"

#include "raft/base/check.hpp"
#include "raft/base/limit.hpp"

#include <utility>
#include <variant>

namespace atomix::actors {
namespace {

// All of them, or the one that the query names.
resources::query_result list_resources(const resources::directory& all, const query_order& q) {
  const auto& names = all.names();
  const auto [first, last] =
      q.name.empty() ? std::pair{names.begin(), names.end()} : names.equal_range(q.name);
  log::Catalog catalog;
  for (auto i = first; i != last; ++i) {
    const auto& [name, number] = *i;
    if (all.at(number).type == resources::access::system_name) continue;
    if (q.is_visible && !q.is_visible(name)) continue;
    auto* r = catalog.add_resources();
    r->set_name(name);
    r->set_type(all.at(number).type);
  }
  if (catalog.ByteSizeLong() <= bytes_limit(resources::answer_bytes_max))
    return {absl::StatusCode::kOk, {}, catalog.SerializeAsString()};
  const absl::Status too_large = resources::answer_too_large();
  return {too_large.code(), std::string(too_large.message()), {}};
}

}  // namespace

resources::query_result result_of_query(const log_applier& state, const query_order& q) {
  ATOMIX_CHECK(state.applied() == state.reached().id.index, "queries are answered between runs");
  if (q.type.empty() && q.operation == until_events_are_handled) return {};
  if (q.type.empty()) return list_resources(state.directory(), q);
  const log_time now = state.reached().time;
  auto plan =
      state.planner().plan_query(state.directory(), {q.name, q.type}, q.session, now, q.operation);
  if (auto* const result = std::get_if<resources::query_result>(&plan)) return std::move(*result);
  const resource_table::slot& slot = state.table().slots().at(std::get<resource_number>(plan));
  resources::query_result result = slot.host->query(q.session, now, q.operation);
  name_failures(result, slot.name);
  return result;
}

}  // namespace atomix::actors

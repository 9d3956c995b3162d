// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier_view.hpp"

#include "actors/rules/session_token.hpp"

#include "resources/machine/thrown_text.hpp"

#include <absl/strings/str_cat.h>

#include <new>

namespace atomix::actors {
namespace {

std::string shortened(std::string_view label) {
  constexpr std::size_t label_bytes_max = 200;
  return std::string(label.substr(0, label_bytes_max));
}

std::string holder_label(const log_applier& state, const resources::holder_view& held) {
  if (!held.name.empty() || held.session.is_none()) return shortened(held.name);
  const auto principal = session_token::parse(state.sessions().token_of(held.session)).principal;
  return absl::StrCat(principal, principal.empty() ? "" : ", ", "session ", held.session.value());
}

// A question for the status must not end the replica.
std::optional<resources::holder_view> holder_of(const resources::machine_host& host) {
  try {
    return host.holder();
  } catch (const std::bad_alloc&) {
    return std::nullopt;
  } catch (...) {
    static_cast<void>(resources::text_of_exception());  // rethrows what nothing may survive
    return std::nullopt;
  }
}

std::vector<resource_holder> holders_in(const log_applier& state) {
  std::map<std::string_view, std::size_t> count_by_type;
  std::vector<resource_holder> all;
  for (const auto& [number, slot] : state.table().slots()) {
    const std::string_view type = slot.host->type_name();
    std::size_t& count = count_by_type[type];
    const auto held = count < resource_holder::reported_max ? holder_of(*slot.host) : std::nullopt;
    if (!held) continue;
    ++count;
    const std::string label = holder_label(state, *held);
    all.push_back(
        {std::string(type), shortened(state.name_of(number)), label, held->token, held->count});
    for (const auto& m : held->members) {
      if (all.back().members.size() == resource_holder::reported_max) break;
      all.back().members.push_back(shortened(m.name) + (m.is_away ? " (away)" : ""));
    }
  }
  return all;
}

}  // namespace

applier_view view_of(const log_applier& state, const view_request& wanted) {
  applier_view view{state.applied(), state.sessions().size(), state.directory().size()};
  view.bytes_applied = state.bytes_applied();
  view.changed = state.changed();
  if (wanted.with_holders) view.holders = holders_in(state);
  if (wanted.with_queues) view.queues = state.sessions().queues();
  if (const auto& left = state.table().unmigrated(); !left.empty())
    view.unmigrated = {left.size(), state.name_of(*left.begin())};
  return view;
}

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/evidence.hpp"

#include <algorithm>
#include <map>

namespace atomix::checker {
namespace {

bool has_read(const transaction_history& h, txn_number t, version_number v) {
  return std::ranges::any_of(h.steps_of(t), [&](const txn_step& step) {
    return step.is_read && (step.version == v || std::ranges::contains(h.elements_of(step), v));
  });
}

bool has_read_list_without(const transaction_history& h, txn_number t, version_number v) {
  return std::ranges::any_of(h.steps_of(t), [&](const txn_step& step) {
    return step.is_read && h.key_of(step) == h.versions()[v].key
           && !std::ranges::contains(h.elements_of(step), v);
  });
}

bool precedes(const transaction& one, const transaction& other, order_basis basis) {
  if (!one.has_committed() || one.ret > other.call) return false;
  if (basis == order_basis::real_time) return one.has_call && other.has_call;
  return one.session != no_number && one.session == other.session;
}

// Looks for a list in which the earlier element has no later one before it.
std::optional<evidence> order_in_list(const transaction_history& h, const dependency& edge) {
  const list_number longest = h.keys()[h.versions()[edge.earlier].key].longest;
  if (longest == no_number) return std::nullopt;
  const observed_list& list = h.lists()[longest];
  const auto first = std::ranges::find(list.elements, edge.earlier);
  const bool follows = std::find(first, list.elements.end(), edge.later) != list.elements.end();
  const bool is_absent = !std::ranges::contains(list.elements, edge.later);
  if (first == list.elements.end() || (!follows && !is_absent)) return std::nullopt;
  return evidence{list.reader};
}

std::optional<evidence> order_in_register(const transaction_history& h, const dependency& edge) {
  if (edge.basis == order_basis::values) {
    const bool holds = h.is_initial(edge.earlier) || has_read(h, edge.to, edge.earlier);
    return holds ? std::optional{evidence{}} : std::nullopt;
  }
  const auto& all = h.transactions();
  const auto has = [&h](txn_number t, version_number v) {
    return h.versions()[v].writer == t || has_read(h, t, v);
  };
  const bool is_by_process = edge.basis == order_basis::process;
  std::map<std::uint32_t, txn_number> firsts;  // to return with the earlier version, by session
  for (txn_number t = 0; t < all.size(); ++t) {
    if (!has(t, edge.earlier) || !(is_by_process ? all[t].has_returned() : all[t].has_real_time()))
      continue;
    txn_number& first = firsts.try_emplace(is_by_process ? all[t].session : 0, t).first->second;
    if (all[t].ret < all[first].ret) first = t;
  }
  for (txn_number t = 0; t < all.size(); ++t) {
    const auto first =
        has(t, edge.later) ? firsts.find(is_by_process ? all[t].session : 0) : firsts.end();
    if (first != firsts.end() && precedes(all[first->second], all[t], edge.basis))
      return evidence{first->second, t};
  }
  return std::nullopt;
}

std::optional<evidence> order_in_key(const transaction_history& h, const dependency& edge) {
  if (edge.origin != edge_origin::history) {
    const bool is_one_key = h.versions()[edge.earlier].key == h.versions()[edge.later].key;
    return is_one_key ? std::optional{evidence{}} : std::nullopt;
  }
  return h.kind() == data_kind::lists ? order_in_list(h, edge) : order_in_register(h, edge);
}

}  // namespace

std::optional<evidence> evidence_for(const transaction_history& h, const dependency& edge) {
  const auto only_if = [](bool holds) {
    return holds ? std::optional{evidence{}} : std::nullopt;
  };
  const auto wrote = [&h](txn_number t, version_number v) {
    return h.versions()[v].writer == t && h.transactions()[t].known != certainty::failed;
  };
  const bool has_lists = h.kind() == data_kind::lists;
  switch (edge.kind) {
    case dependency_kind::ww:
      if (!wrote(edge.from, edge.earlier) || !wrote(edge.to, edge.later)) return std::nullopt;
      return order_in_key(h, edge);
    case dependency_kind::wr:
      return only_if(wrote(edge.from, edge.earlier) && has_read(h, edge.to, edge.earlier));
    case dependency_kind::rw:
      if (!wrote(edge.to, edge.later)) return std::nullopt;
      if (has_lists) return only_if(has_read_list_without(h, edge.from, edge.later));
      return has_read(h, edge.from, edge.earlier) ? order_in_key(h, edge) : std::nullopt;
    case dependency_kind::process:
    case dependency_kind::real_time:
      return only_if(precedes(h.transactions()[edge.from], h.transactions()[edge.to], edge.basis));
    case dependency_kind::onward:
      break;
  }
  return std::nullopt;
}

}  // namespace atomix::checker

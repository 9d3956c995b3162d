// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/order_search.hpp"

#include "sim/checker/transactions/blind_writes/acyclic_graph.hpp"

#include <absl/container/flat_hash_map.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace atomix::checker {
namespace {

// Moving a write in its sequence takes about as long as following this many arcs.
constexpr std::uint64_t steps_per_write = 8;

std::vector<arc> arcs_of(const level_graph& graph, std::size_t transactions) {
  std::vector<arc> arcs;
  for (graph_state s = 0; s < graph.states(); ++s) {
    const graph_state commit = graph.commit_of(graph.vertex_of(s));
    const bool is_only_start = graph.vertex_of(s) < transactions && s != commit;
    if (is_only_start) arcs.push_back({s, commit});
    for (const dependency& edge : graph.edges_from(s)) {
      const graph_state next = graph.follow(s, edge);
      const bool leaves_commit_too = is_only_start && edge.kind != dependency_kind::rw;
      if (next != no_number && !leaves_commit_too) arcs.push_back({s, next});
    }
  }
  return arcs;
}

// In most databases, a transaction reads near its call, and its writes count near its return.
std::vector<std::size_t> likely_positions(
    const transaction_history& h, const write_index& index, const level_graph& graph) {
  std::vector<std::size_t> positions(graph.states());
  for (txn_number t = 0; t < h.transactions().size(); ++t) {
    const transaction& one = h.transactions()[t];
    const bool waits = one.has_returned() && !index.writes_of(t).empty();
    positions[graph.start_of(t)] = one.call;
    positions[graph.commit_of(t)] = waits ? one.ret : one.call;
  }
  return positions;
}

// Without sessions and time, groups of keys are independent. The smallest is searched first, so
// that a large one cannot use up the steps before it. Sessions and time join all keys.
std::vector<std::uint64_t> groups_at(
    const isolation& level, const transaction_history& h, const write_index& index) {
  if (level.order == order_basis::values) return index.groups_of_keys();
  return std::vector<std::uint64_t>(h.keys().size());
}

struct searched_writes {
  std::vector<version_number> all;
  std::vector<std::uint64_t> groups;  // by key
};

class write_order_rules final : public choice_rules {
 public:
  write_order_rules(
      const transaction_history& h,
      const write_index& index,
      const level_graph& states,
      searched_writes searched,
      step_budget& budget)
      : history_(h),
        index_(index),
        states_(states),
        budget_(budget),
        graph_(
            arcs_of(states, h.transactions().size()), likely_positions(h, index, states), budget),
        writes_(by_key_and_commit{this}),
        places_(h.versions().size()),
        is_searched_(h.versions().size()),
        is_suspect_(h.versions().size()) {
    std::vector<version_number>& all = searched.all;
    std::ranges::sort(all, writes_.key_comp());
    for (const version_number v : all) {
      places_[v] = writes_.insert(writes_.end(), v);
      is_searched_[v] = true;
    }
    std::erase_if(all, [this](version_number v) { return !misfit_after(v); });
    std::ranges::stable_sort(all, std::greater{}, [&](version_number v) {
      return std::pair{searched.groups[key(v)], commit_rank(writer(v))};
    });
    for (const version_number v : all)
      suspect(v);
  }

  std::optional<literal> next_choice() override {
    for (; !suspects_.empty(); suspects_.pop_back()) {
      // A suspect stays until it fits, because the choice may be retracted.
      if (const std::optional<writer_order> order = misfit_after(suspects_.back()))
        return literal_of(strain(*order) <= strain(order->reversed()) ? *order : order->reversed());
      is_suspect_[suspects_.back()] = false;
    }
    return std::nullopt;
  }

  std::vector<literal> assume(literal chosen) override {
    arcs_before_.push_back(graph_.added());
    for (const dependency& edge : index_.edges_of(order_of(chosen))) {
      if (graph_.add(arc_of(edge), chosen)) {
        follow_moves();
        continue;
      }
      const std::set<literal> conflict{graph_.cycle().begin(), graph_.cycle().end()};
      return {conflict.begin(), conflict.end()};
    }
    return {};
  }

  void retract() override {
    graph_.keep_first(arcs_before_.back());
    arcs_before_.pop_back();
  }

  [[nodiscard]] writer_order order_of(literal l) const {
    return l % 2 == 0 ? choices_[l / 2] : choices_[l / 2].reversed();
  }

  /// Counts the choices that have come up, and those that the present order needs.
  [[nodiscard]] std::size_t count_choices() {
    for (const version_number v : suspects_)
      if (const std::optional<writer_order> order = misfit_after(v)) literal_of(*order);
    return choices_.size();
  }

 private:
  struct by_key_and_commit {
    const write_order_rules* rules;
    bool operator()(version_number a, version_number b) const {
      if (rules->key(a) != rules->key(b)) return rules->key(a) < rules->key(b);
      return rules->commit_rank(rules->writer(a)) < rules->commit_rank(rules->writer(b));
    }
  };
  using write_sequence = std::set<version_number, by_key_and_commit>;

  [[nodiscard]] key_number key(version_number v) const { return history_.versions()[v].key; }
  [[nodiscard]] txn_number writer(version_number v) const { return history_.versions()[v].writer; }
  [[nodiscard]] std::uint64_t start_rank(txn_number t) const {
    return graph_.rank(states_.start_of(t));
  }
  [[nodiscard]] std::uint64_t commit_rank(txn_number t) const {
    return graph_.rank(states_.commit_of(t));
  }
  [[nodiscard]] arc arc_of(const dependency& edge) const {
    if (edge.kind == dependency_kind::rw)
      return {states_.start_of(edge.from), states_.commit_of(edge.to)};
    return {states_.commit_of(edge.from), states_.start_of(edge.to)};
  }

  literal literal_of(writer_order order) {
    const writer_order sorted = std::min(order, order.reversed());
    const auto [found, is_new] =
        numbers_.try_emplace({sorted.first, sorted.second}, choices_.size());
    if (is_new) choices_.push_back(sorted);
    return 2 * found->second + (order == sorted ? 0 : 1);
  }

  // Returns the writers of `v` and of the next version, if they overlap, or if `v` is read after
  // that version.
  std::optional<writer_order> misfit_after(version_number v) {
    budget_.spend(1 + index_.readers_of(v).size());
    const auto next = std::next(places_[v]);
    if (next == writes_.end() || key(*next) != key(v)) return std::nullopt;
    const writer_order order{writer(v), writer(*next)};
    const auto is_late = [&](const external_read& read) {
      return start_rank(read.reader) > commit_rank(order.second);
    };
    const bool fits = commit_rank(order.first) < start_rank(order.second)
                      && std::ranges::none_of(index_.readers_of(v), is_late);
    return fits ? std::nullopt : std::optional{order};
  }

  // Returns how far the edges of an order point backwards at most.
  std::uint64_t strain(writer_order order) {
    std::uint64_t most = 0;
    for (const dependency& edge : index_.edges_of(order)) {
      budget_.spend(1);
      const std::uint64_t from = graph_.rank(arc_of(edge).from);
      most = std::max(most, from - std::min(from, graph_.rank(arc_of(edge).to)));
    }
    return most;
  }

  void suspect(version_number v) {
    if (!is_suspect_[v] && is_searched_[v]) suspects_.push_back(v);
    is_suspect_[v] = true;
  }

  void suspect_previous(version_number v) {
    if (places_[v] != writes_.begin()) suspect(*std::prev(places_[v]));
  }

  // The sequence is sorted again only when all moved writes are out of it.
  void follow_moves() {
    std::vector<version_number> displaced;
    for (const graph_state s : graph_.moved()) {
      const vertex t = states_.vertex_of(s);
      if (t >= history_.transactions().size()) continue;
      budget_.spend(index_.reads_of(t).size() + steps_per_write * index_.writes_of(t).size());
      for (const external_read& read : index_.reads_of(t))
        suspect(read.version);
      for (const version_number v : index_.writes_of(t)) {
        if (!is_searched_[v]) continue;
        suspect_previous(v);
        if (s == states_.commit_of(t)) displaced.push_back(v);
      }
    }
    for (const version_number v : displaced)
      writes_.erase(places_[v]);
    for (const version_number v : displaced) {
      places_[v] = writes_.insert(v).first;
      suspect_previous(v);
      suspect(v);
    }
  }

  const transaction_history& history_;
  const write_index& index_;
  const level_graph& states_;
  step_budget& budget_;
  acyclic_graph graph_;
  std::vector<std::size_t> arcs_before_;  // for each assumed literal
  write_sequence writes_;
  std::vector<write_sequence::iterator> places_;  // by version
  std::vector<bool> is_searched_;                 // by version: it is in `writes_`
  // All versions for which `misfit_after` may return something. The last one is tried first.
  std::vector<version_number> suspects_;
  std::vector<bool> is_suspect_;       // by version
  std::vector<writer_order> choices_;  // the first side of each
  absl::flat_hash_map<std::pair<txn_number, txn_number>, std::uint32_t> numbers_;  // of choices
};

}  // namespace

order_search_outcome search_write_order(
    const searched_history& searched,
    const isolation& level,
    step_budget budget,
    const std::set<txn_number>& focus) {
  const transaction_history& h = searched.history;
  const write_index& index = searched.index;
  std::vector<version_number> writes;
  std::ranges::copy_if(index.installed(), std::back_inserter(writes), [&](version_number v) {
    return focus.empty() || focus.contains(h.versions()[v].writer);
  });
  const level_graph states{searched.known, level};
  write_order_rules rules{
      h, index, states, {std::move(writes), groups_at(level, h, index)}, budget};
  choice_solver solver{rules, budget};
  order_search_outcome outcome{solver.run()};
  if (outcome.result == search_result::undecided)
    outcome.open_choices = rules.count_choices() - solver.proved();
  if (outcome.result != search_result::refuted) return outcome;
  for (const std::vector<literal>& conflict : solver.refutation()) {
    order_conflict& orders = outcome.conflicts.emplace_back();
    for (const literal l : conflict)
      orders.push_back(rules.order_of(l));
  }
  return outcome;
}

}  // namespace atomix::checker

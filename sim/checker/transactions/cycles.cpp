// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/cycles.hpp"

#include "sim/checker/transactions/components.hpp"

#include <absl/container/flat_hash_map.h>

#include <algorithm>
#include <deque>
#include <set>

namespace atomix::checker {
namespace {

constexpr std::size_t components_max = 64;
constexpr std::size_t searches_per_component = 8;

/// An edge between two transactions, and the state that it leaves.
struct walk_step {
  graph_state from;
  dependency edge;
};
using closed_walk = std::vector<walk_step>;

class cycle_search {
 public:
  cycle_search(const level_graph& graph, std::size_t transactions)
      : graph_(graph),
        transactions_(transactions),
        components_(components_of(graph)),
        arrivals_(graph.states()) {}

  // The edge that breaks the level is on the first cycle, so the next searches start on that cycle.
  std::vector<dependency> shortest() {
    closed_walk best;
    std::set<std::uint32_t> searched{no_number};
    for (graph_state s = 0; s < graph_.states() && searched.size() <= components_max; ++s) {
      if (is_helper(s) || graph_.copy_of(s) != 0 || !searched.insert(components_[s]).second)
        continue;
      const closed_walk first = walk_from(s);
      const std::size_t gap = first.size() / searches_per_component + 1;
      for (std::size_t i = 0; i < first.size(); i += gap) {
        closed_walk other = simple(i == 0 ? first : walk_from(first[i].from));
        if (best.empty() || cost_of(other) < cost_of(best)) best = std::move(other);
      }
    }
    std::vector<dependency> cycle(best.size());
    std::ranges::transform(best, cycle.begin(), &walk_step::edge);
    return cycle;
  }

 private:
  struct arrival {
    const dependency* by = nullptr;
    graph_state from = 0;
    std::uint32_t search = 0;  // the last one that came here
  };

  [[nodiscard]] bool is_helper(graph_state s) const { return graph_.vertex_of(s) >= transactions_; }

  static std::pair<std::size_t, std::ptrdiff_t> cost_of(const closed_walk& walk) {
    const auto is_rw = [](const walk_step& s) {
      return s.edge.kind == dependency_kind::rw;
    };
    return {walk.size(), std::ranges::count_if(walk, is_rw)};
  }

  // Searches breadth first. Helpers go to the front, because leaving one costs nothing.
  // Requires: `start` is on a cycle.
  closed_walk walk_from(graph_state start) {
    ++searches_;
    std::deque<graph_state> queue{start};
    while (arrivals_[start].search != searches_) {
      const graph_state here = queue.front();
      queue.pop_front();
      for (const dependency& edge : graph_.edges_from(here)) {
        const graph_state next = graph_.follow(here, edge);
        if (next == no_number || components_[next] != components_[start]) continue;
        if (arrivals_[next].search == searches_) continue;
        arrivals_[next] = {&edge, here, searches_};
        is_helper(next) ? queue.push_front(next) : queue.push_back(next);
      }
    }
    return walk_back(start);
  }

  [[nodiscard]] closed_walk walk_back(graph_state start) const {
    closed_walk walk;
    for (graph_state here = start; walk.empty() || here != start;) {
      dependency whole = *arrivals_[here].by;
      for (here = arrivals_[here].from; is_helper(here); here = arrivals_[here].from) {
        const dependency& before = *arrivals_[here].by;
        whole.from = before.from;
        whole.kind = before.kind;
        whole.earlier = before.earlier;
      }
      walk.push_back({here, whole});
    }
    std::ranges::reverse(walk);
    return walk;
  }

  // A walk may pass both copies of a transaction. Its part from copy 1 to copy 0 is a cycle too.
  [[nodiscard]] closed_walk simple(const closed_walk& walk) const {
    absl::flat_hash_map<vertex, std::size_t> places;
    for (std::size_t i = 0;; ++i) {
      const graph_state here = walk[i % walk.size()].from;
      const auto [known, is_new] = places.try_emplace(graph_.vertex_of(here), i);
      const std::size_t before = std::exchange(known->second, i);
      if (is_new || graph_.copy_of(walk[before % walk.size()].from) < graph_.copy_of(here))
        continue;
      closed_walk part;
      for (std::size_t k = before; k < i; ++k)
        part.push_back(walk[k % walk.size()]);
      return part;
    }
  }

  const level_graph& graph_;
  std::size_t transactions_;
  std::vector<std::uint32_t> components_;
  std::vector<arrival> arrivals_;  // by state
  std::uint32_t searches_ = 0;
};

}  // namespace

dependency_graph cyclic_part(const dependency_graph& all) {
  const std::vector<std::uint32_t> components = components_of({all, isolation{}});
  std::deque<dependency> inner;
  for (const dependency& edge : all.all()) {
    const std::uint32_t own = components[edge.from];
    if (own != no_number && own == components[edge.to]) inner.push_back(edge);
  }
  return {inner, inner.empty() ? 0 : all.groups(), &dependency::from};
}

bool has_cycle(const dependency_graph& all, const isolation& level) {
  return std::ranges::any_of(components_of({all, level}), [](auto c) { return c != no_number; });
}

// A stale read is clearer as an rw edge than as two writes that are each before the other.
std::vector<dependency> short_cycle(
    const dependency_graph& all, const isolation& level, std::size_t transactions) {
  for (const bool uses_reads : {false, true}) {
    const level_graph graph{all, level, uses_reads};
    std::vector<dependency> cycle = cycle_search{graph, transactions}.shortest();
    if (!cycle.empty()) return cycle;
  }
  return {};
}

}  // namespace atomix::checker

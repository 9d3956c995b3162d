// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/acyclic_graph.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>

namespace atomix::checker {
namespace {

// Source: Kahn 1962.
std::vector<graph_state> topological_order(
    const grouped<arc>& leaving, std::span<const std::size_t> priorities) {
  std::vector<std::uint32_t> entering(priorities.size());
  for (const arc& one : leaving.all())
    ++entering[one.to];
  using candidate = std::pair<std::size_t, graph_state>;
  std::priority_queue<candidate, std::vector<candidate>, std::greater<>> ready;
  for (graph_state s = 0; s < priorities.size(); ++s)
    if (entering[s] == 0) ready.emplace(priorities[s], s);
  std::vector<graph_state> order;
  while (!ready.empty()) {
    order.push_back(ready.top().second);
    ready.pop();
    for (const arc& one : leaving[order.back()])
      if (--entering[one.to] == 0) ready.emplace(priorities[one.to], one.to);
  }
  ATOMIX_CHECK(order.size() == priorities.size(), "the fixed arcs have no cycle");
  return order;
}

}  // namespace

acyclic_graph::acyclic_graph(
    const std::vector<arc>& fixed, std::span<const std::size_t> priorities, step_budget& budget)
    : budget_(budget),
      fixed_{{{fixed, priorities.size(), &arc::from}, {fixed, priorities.size(), &arc::to}}},
      order_(topological_order(fixed_[forward], priorities)),
      newest_(priorities.size(), {no_number, no_number}),
      arrivals_(priorities.size()) {}

bool acyclic_graph::add(arc one, arc_tag tag) {
  budget_.spend(1);
  moved_.clear();
  cycle_.assign(1, tag);
  if (rank(one.from) > rank(one.to) && !reorder(one)) return false;
  const auto number = static_cast<std::uint32_t>(added_.size());
  added_.push_back(
      {one,
       tag,
       {std::exchange(newest_[one.from][forward], number),
        std::exchange(newest_[one.to][backward], number)}});
  return true;
}

void acyclic_graph::keep_first(std::size_t count) {
  for (; added_.size() > count; added_.pop_back()) {
    const added_arc& last = added_.back();
    newest_[last.ends.from][forward] = last.older[forward];
    newest_[last.ends.to][backward] = last.older[backward];
  }
}

bool acyclic_graph::reorder(arc one) {
  for (const direction way : {forward, backward}) {
    frontier& side = sides_.at(way);
    side.found.assign(1, way == forward ? one.to : one.from);
    side.expanded = side.steps = 0;
    side.search = ++searches_;
    arrivals_[side.found.front()] = {side.search};
  }
  direction way = forward;
  do {
    way = sides_[forward].steps <= sides_[backward].steps ? forward : backward;
    if (!expand(way)) return false;
  } while (sides_.at(way).expanded < sides_.at(way).found.size());
  moved_.swap(sides_.at(way).found);
  std::ranges::sort(moved_, {}, [this](graph_state s) { return rank(s); });
  way == forward ? order_.move_after(one.from, moved_) : order_.move_before(one.to, moved_);
  return true;
}

// Follows the arcs of the next vertex of one side. Returns false if the two sides meet.
bool acyclic_graph::expand(direction way) {
  frontier& side = sides_.at(way);
  const graph_state here = side.found[side.expanded++];
  const auto end_of = way == forward ? &arc::to : &arc::from;
  for (const arc& one : fixed_.at(way)[here])
    if (!reach(way, one.*end_of, here, no_number)) return false;
  for (auto i = newest_[here].at(way); i != no_number; i = added_[i].older.at(way))
    if (!reach(way, added_[i].ends.*end_of, here, added_[i].tag)) return false;
  return true;
}

bool acyclic_graph::reach(direction way, graph_state next, graph_state from, arc_tag by) {
  frontier& side = sides_.at(way);
  const frontier& other = sides_.at(way == forward ? backward : forward);
  budget_.spend(1);
  ++side.steps;
  const std::uint64_t limit = rank(other.found.front());
  if (way == forward ? rank(next) > limit : rank(next) < limit) return true;
  if (arrivals_[next].search == side.search) return true;
  if (arrivals_[next].search == other.search) {
    if (by != no_number) cycle_.push_back(by);
    add_path_to_cycle(from);
    add_path_to_cycle(next);
    return false;
  }
  arrivals_[next] = {side.search, from, by};
  side.found.push_back(next);
  return true;
}

void acyclic_graph::add_path_to_cycle(graph_state end) {
  for (graph_state s = end; s != no_number; s = arrivals_[s].from)
    if (arrivals_[s].by != no_number) cycle_.push_back(arrivals_[s].by);
}

}  // namespace atomix::checker

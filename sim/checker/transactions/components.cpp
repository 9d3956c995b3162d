// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/components.hpp"

#include <algorithm>

namespace atomix::checker {
namespace {

class component_search {
 public:
  explicit component_search(const level_graph& graph)
      : graph_(graph), ranks_(graph.states(), 0), components_(graph.states(), no_number) {}

  std::vector<std::uint32_t> run() && {
    for (graph_state root = 0; root < ranks_.size(); ++root) {
      if (ranks_[root] == 0) enter(root);
      while (!path_.empty())
        step();
    }
    return std::move(components_);
  }

 private:
  struct visit {
    graph_state state;
    std::uint32_t lowest;  // the lowest rank that it reaches
    std::uint32_t next_edge = 0;
  };

  void enter(graph_state s) {
    ranks_[s] = ++visited_;
    path_.push_back({s, visited_});
    open_.push_back(s);
  }

  void step() {
    visit& top = path_.back();
    const std::span<const dependency> edges = graph_.edges_from(top.state);
    while (top.next_edge < edges.size()) {
      const graph_state next = graph_.follow(top.state, edges[top.next_edge++]);
      if (next == no_number) continue;
      if (ranks_[next] == 0) return enter(next);
      top.lowest = std::min(top.lowest, ranks_[next]);
    }
    const visit done = top;
    path_.pop_back();
    if (done.lowest == ranks_[done.state]) return close(done.state);
    path_.back().lowest = std::min(path_.back().lowest, done.lowest);
  }

  // No edge leads from a state to itself, so a component of one state has no cycle.
  void close(graph_state root) {
    const std::uint32_t number = open_.back() == root ? no_number : count_++;
    while (ranks_[root] != no_number) {
      ranks_[open_.back()] = no_number;
      components_[open_.back()] = number;
      open_.pop_back();
    }
  }

  const level_graph& graph_;
  std::vector<std::uint32_t> ranks_;  // in the order of visits; 0: unseen; `no_number`: closed
  std::vector<std::uint32_t> components_;
  std::vector<visit> path_;
  std::vector<graph_state> open_;  // visited, and not in a component yet
  std::uint32_t visited_ = 0;
  std::uint32_t count_ = 0;
};

}  // namespace

std::vector<std::uint32_t> components_of(const level_graph& graph) {
  return component_search{graph}.run();
}

}  // namespace atomix::checker

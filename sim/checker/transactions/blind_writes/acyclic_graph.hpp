// SPDX-License-Identifier: Apache-2.0
/// \file A graph that keeps its vertices in a topological order while arcs come and go, and refuses
/// an arc that would close a cycle. An arc against the order starts a search from each of its ends,
/// and the side that ends first is moved (after Haeupler, Kavitha, Mathew, Sen and Tarjan, 2012).
#pragma once

#include "sim/checker/transactions/blind_writes/ranked_list.hpp"
#include "sim/checker/transactions/blind_writes/step_budget.hpp"
#include "sim/checker/transactions/components.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <vector>

namespace atomix::checker {

struct arc {
  graph_state from = 0;
  graph_state to = 0;
};

class acyclic_graph {
 public:
  /// The caller's name for the cause of an arc.
  using arc_tag = std::uint32_t;

  /// The first order follows `priorities`, one for each vertex, as far as the arcs allow.
  /// Requires: `fixed` has no cycle.
  acyclic_graph(
      const std::vector<arc>& fixed, std::span<const std::size_t> priorities, step_budget& budget);

  /// Ranks grow along every arc.
  [[nodiscard]] std::uint64_t rank(graph_state s) const { return order_.rank(s); }

  /// Returns false, and changes nothing, if the arc would close a cycle.
  [[nodiscard]] bool add(arc one, arc_tag tag);
  /// After `add` has succeeded: the vertices that it has moved.
  [[nodiscard]] std::span<const graph_state> moved() const { return moved_; }
  /// After `add` has failed: the tags on the cycle, perhaps repeated.
  [[nodiscard]] const std::vector<arc_tag>& cycle() const { return cycle_; }

  [[nodiscard]] std::size_t added() const { return added_.size(); }
  /// Removes all but the first `count` of the added arcs. The order stays.
  void keep_first(std::size_t count);

 private:
  enum direction : std::uint8_t { forward, backward };

  struct added_arc {
    arc ends;
    arc_tag tag = 0;
    std::array<std::uint32_t, 2> older;  // by direction: the next arc at the same vertex
  };
  /// How a search has reached a vertex.
  struct arrival {
    std::uint64_t search = 0;
    graph_state from = no_number;
    arc_tag by = no_number;  // none: by a fixed arc
  };
  /// One side of the search.
  struct frontier {
    std::vector<graph_state> found;
    std::size_t expanded = 0;
    std::size_t steps = 0;
    std::uint64_t search = 0;  // its number in `arrival`
  };

  [[nodiscard]] bool expand(direction way);
  [[nodiscard]] bool reach(direction way, graph_state next, graph_state from, arc_tag by);
  void add_path_to_cycle(graph_state end);
  [[nodiscard]] bool reorder(arc one);

  step_budget& budget_;
  std::array<grouped<arc>, 2> fixed_;  // by direction, and the vertex that it leaves that way
  ranked_list order_;
  std::vector<added_arc> added_;
  std::vector<std::array<std::uint32_t, 2>> newest_;  // by vertex and direction, in `added_`
  std::vector<arrival> arrivals_;                     // by vertex
  std::array<frontier, 2> sides_;                     // by direction
  std::uint64_t searches_ = 0;
  std::vector<graph_state> moved_;
  std::vector<arc_tag> cycle_;
};

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file The graph of one level of isolation, and its strongly connected components.
#pragma once

#include "sim/checker/transactions/dependency.hpp"

#include <vector>

namespace atomix::checker {

/// A vertex in one of its copies: see cycles.hpp.
using graph_state = std::uint32_t;

class level_graph {
 public:
  /// Without `uses_reads`, edges that rest on the time of a read are left out.
  level_graph(const dependency_graph& all, const isolation& level, bool uses_reads = true)
      : all_(all),
        level_(level),
        uses_reads_(uses_reads),
        shift_(level.family == isolation_family::snapshot ? 1 : 0) {}

  [[nodiscard]] std::size_t states() const { return all_.groups() << shift_; }
  [[nodiscard]] vertex vertex_of(graph_state s) const { return s >> shift_; }
  [[nodiscard]] unsigned copy_of(graph_state s) const { return s & shift_; }
  /// The two copies of a transaction. They are the same unless the level has snapshots.
  [[nodiscard]] graph_state start_of(vertex v) const { return v << shift_; }
  [[nodiscard]] graph_state commit_of(vertex v) const { return start_of(v) + shift_; }
  [[nodiscard]] std::span<const dependency> edges_from(graph_state s) const {
    return all_[vertex_of(s)];
  }
  /// Returns where `edge` leads from `s`; `no_number` if this graph lacks it.
  [[nodiscard]] graph_state follow(graph_state s, const dependency& edge) const {
    if (edge.basis > level_.order || (edge.rests_on_read && !uses_reads_)) return no_number;
    const graph_state target = edge.to << shift_;
    if (edge.kind == dependency_kind::onward) return target + copy_of(s);
    if (edge.kind == dependency_kind::rw) {
      return level_.family < isolation_family::snapshot || copy_of(s) != 0 ? no_number
                                                                           : target + shift_;
    }
    const bool counts =
        edge.kind != dependency_kind::wr || level_.family > isolation_family::read_uncommitted;
    return counts ? target : no_number;
  }

 private:
  const dependency_graph& all_;
  isolation level_;
  bool uses_reads_;
  unsigned shift_;
};

/// Returns the number of each state's component; `no_number` for a state that is on no cycle.
/// Source: Tarjan 1972.
[[nodiscard]] std::vector<std::uint32_t> components_of(const level_graph& graph);

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file The edges of the graph of transactions (Adya 1999).
///
/// Many readers lead to many writers, and many returns to many calls, through helper vertices.
/// Otherwise the edges would be quadratic. A path through helpers counts as one edge.
#pragma once

#include "sim/checker/transactions/grouped.hpp"
#include "sim/checker/transactions/isolation.hpp"
#include "sim/checker/transactions/transaction_history.hpp"

#include <deque>

namespace atomix::checker {

/// A transaction by its number, or after all of these a helper.
using vertex = std::uint32_t;

enum class dependency_kind : std::uint8_t {
  ww,         ///< the first wrote `earlier`, and the second `later`
  wr,         ///< the first wrote `earlier`, and the second read it
  rw,         ///< the first read `earlier`, and the second wrote `later`
  process,    ///< one process ran them in this order
  real_time,  ///< the first returned before the second was called
  onward,     ///< leaves a helper, and continues the edge that entered it
};

/// Where the order of an edge's two versions comes from.
enum class edge_origin : std::uint8_t {
  history,   ///< the history shows it
  inferred,  ///< the other order of their writers would close a cycle
  supposed,  ///< a proof supposes it, to show that it closes a cycle
};

struct dependency {
  vertex from = 0;
  vertex to = 0;
  dependency_kind kind = dependency_kind::ww;
  order_basis basis = order_basis::values;  ///< the order that it rests on
  bool rests_on_read = false;               ///< only the time of a read puts `later` second
  version_number earlier = no_number;
  version_number later = no_number;
  edge_origin origin = edge_origin::history;
};

/// The edges by the vertex that they leave.
using dependency_graph = grouped<dependency>;

class graph_builder {
 public:
  explicit graph_builder(std::size_t transactions) : vertices_(static_cast<vertex>(transactions)) {}

  [[nodiscard]] vertex add_helper() { return vertices_++; }
  /// Ignores an edge from a vertex to itself.
  void add(const dependency& edge) {
    if (edge.from != edge.to) edges_.push_back(edge);
  }
  [[nodiscard]] dependency_graph finish() const { return {edges_, vertices_, &dependency::from}; }

 private:
  vertex vertices_;
  std::deque<dependency> edges_;
};

}  // namespace atomix::checker

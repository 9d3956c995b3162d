// SPDX-License-Identifier: Apache-2.0
/// \file Names a cycle by its edges, and explains each edge in a sentence.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/anomaly_text.hpp"
#include "sim/checker/transactions/dependency.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::checker {

/// A level that forbids one of these also forbids those before it.
enum class cycle_shape : std::uint8_t { g0, g1c, g_single, g_nonadjacent, g2_item };

struct cycle_kind {
  cycle_shape shape = cycle_shape::g0;
  order_basis basis = order_basis::values;
};

struct described_cycle {
  cycle_kind kind;
  std::string path;                    ///< such as "T1 -rw-> T2 -wr-> T1"
  std::vector<std::string> labels;     ///< of the explained edges, such as "rw"
  std::vector<std::string> sentences;  ///< one for each of these edges
  bool is_whole = true;                ///< all edges are explained
};

/// Of a long cycle, only the first edges are explained. Each explained edge is checked against the
/// history. Requires: `cycle` is not empty, and has no helpers.
[[nodiscard]] described_cycle describe_cycle(
    const transaction_history& h, std::vector<dependency> cycle, anomaly_text& text);

/// Requires: `cycle` is the first thing that was described with `text`.
[[nodiscard]] anomaly anomaly_of(
    const described_cycle& cycle, const anomaly_text& text, std::vector<std::string> sentences);

/// Returns the anomaly of a cycle that needs no further proof. Requires: as `describe_cycle`.
[[nodiscard]] anomaly explain_cycle(const transaction_history& h, std::vector<dependency> cycle);

}  // namespace atomix::checker

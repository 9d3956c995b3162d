// SPDX-License-Identifier: Apache-2.0
/// \file Notes what the guests of a run show, so that a search can keep the runs that show
/// something new. Features name roles and not nodes, because the members of a role are alike.
#pragma once

#include "sim/world/engine/world.hpp"
#include "sim/world/nodes/place_notes.hpp"

#include <cstdint>
#include <map>
#include <string_view>

namespace atomix::sim {

class run_features {
 public:
  /// Notes nothing from `end` on.
  run_features(const world& clock, place_notes& notes, sim_time end)
      : clock_(clock), notes_(notes), end_(end) {}

  /// The features are the line, and its pair with the last line of another node. Each is a new one
  /// when it has come 2, 4, 8 and 16 times. `text` has no numbers.
  void on_line(const user_node& node, std::string_view text);
  void on_passed_assertion(const user_node& node, std::string_view claim);
  /// A build with instrumentation has taken this edge of its control flow.
  void on_edge(const user_node& node, std::uint32_t edge);

 private:
  struct printed_line {
    const user_node* node = nullptr;
    feature line = 0;
  };

  void add(feature shown);
  void count(feature shown);

  const world& clock_;
  place_notes& notes_;
  sim_time end_;
  std::map<feature, std::uint32_t> counts_;
  printed_line last_;
  printed_line last_of_other_;  // the last line of another node than that of `last_`
};

}  // namespace atomix::sim

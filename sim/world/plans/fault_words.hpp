// SPDX-License-Identifier: Apache-2.0
/// \file What a fault of the network does to whom, for reports and traces: the name of its kind
/// does not say which links it found to cut, or in which direction.
#pragma once

#include "sim/world/network/links.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/partition_shapes.hpp"

#include <string>
#include <vector>

namespace atomix::sim {

struct told_fault {
  std::vector<host_id> who;  ///< the subject of `words`; empty: `words` stand alone
  std::string words;         ///< "receives nothing", "cut from n2", "n1 c1 | n2 n3"
};

/// Returns the hosts' names, as in "n1, c2".
[[nodiscard]] std::string names_of(const std::vector<host_id>& who, const host_counts& hosts);
/// Describes the partition `f`. `cut` is what it blocks, and is not empty.
[[nodiscard]] told_fault words_of_cut(
    const fault& f, const host_pairs& cut, const host_counts& hosts);
/// Describes that the links `worse` have the bad `quality` while `f` lasts.
[[nodiscard]] told_fault words_of_links(
    const fault& f, const host_pairs& worse, const link_quality& quality);

}  // namespace atomix::sim

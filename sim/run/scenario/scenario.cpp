// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/scenario.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

std::string counted_noun(std::size_t n, std::string_view one) {
  return absl::StrCat(n, " ", std::string{one}, n == 1 ? "" : "s");
}

}  // namespace

std::string scenario::faults_text() const {
  const bool has_only_placed = faults.faults.empty() && !placed.empty();
  return (has_only_placed ? "" : plan_text(faults, hosts())) + placed_text(placed, nodes);
}

std::string scenario::size_text() const {
  const std::string own = nodes.empty() ? "" : counted_noun(nodes.size(), "node") + ", ";
  if (!has_cluster()) {
    return own + counted_noun(faults.faults.size() + placed.size(), "fault")
           + (calls.empty() ? "" : ", " + counted_noun(calls.size(), "call"));
  }
  return absl::StrCat(
      own,
      counted_noun(settings->replicas, "replica"),
      ", ",
      counted_noun(settings->clients, "client"),
      ", ",
      counted_noun(faults.faults.size() + placed.size(), "fault"),
      ", ",
      counted_noun(calls.size(), "call"));
}

}  // namespace atomix::sim

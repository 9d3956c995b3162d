// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/plan.hpp"

#include "sim/run/scenario/scenario.hpp"
#include "sim/run/scenario/scenario_reductions.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <ostream>
#include <utility>

namespace atomix::testing {
namespace {

std::string size_of(const sim::scenario& s) {
  if (!s.nodes.empty()) return s.size_text();
  return absl::StrFormat(
      "%d replicas, %d clients, %d calls, %d faults",
      s.settings->replicas,
      s.settings->clients,
      s.calls.size(),
      s.faults.faults.size());
}

}  // namespace

std::vector<plan> plan::smaller() const {
  std::vector<plan> all;
  for (sim::scenario& each : sim::smaller_ones(*what_)) {
    all.emplace_back(
        plan{std::make_shared<const sim::scenario>(std::move(each))}, rapidcheck_seed_);
  }
  return all;
}

std::string plan::to_string() const {
  const sim::scenario& s = *what_;
  std::string text = absl::StrCat(
      "seed ",
      s.seed,
      ", ",
      sim::show_time(s.time),
      ", ",
      size_of(s),
      s.calm_noise ? ", calm network\n" : "\n");
  if (!s.faults.faults.empty() || !s.placed.empty()) absl::StrAppend(&text, s.faults_text());
  constexpr std::size_t calls_of_nodes_max = 20;
  if (std::ranges::any_of(s.nodes, &sim::user_node::is_guest)
      && s.calls.size() > calls_of_nodes_max)
    return text;
  for (const sim::planned_call& c : s.calls) {
    absl::StrAppend(
        &text,
        sim::show_time(c.at),
        " ",
        c.program == sim::planned_call::of_node
            ? s.nodes[c.client].name + " gets a call"
            : absl::StrCat("c", c.client + 1, " program ", c.program),
        "\n");
  }
  return text;
}

std::ostream& operator<<(std::ostream& out, const plan& p) {
  return out << p.to_string();
}

}  // namespace atomix::testing

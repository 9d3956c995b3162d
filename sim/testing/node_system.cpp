// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/node_system.hpp"

#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/guest_role.hpp"
#include "sim/testing/node_subject.hpp"
#include "sim/testing/role_conflicts.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

std::vector<sim::user_node> nodes_of(const experiment& what) {
  std::vector<sim::user_node> all;
  for (const experiment::named_role& each : what.roles()) {
    const auto& [role, count, main, how] = each;
    const std::size_t first = all.size();
    const guest_role* const guest = how.after_faults ? nullptr : guest_in(main);
    for (std::string& name : names_of_nodes(each)) {
      all.push_back(
          {std::move(name),
           role,
           how.faults && !how.after_faults,
           how.disk_damage,
           guest != nullptr,
           guest == nullptr ? 0 : guest->calls_a_second(),
           guest != nullptr && guest->is_strict(),
           guest_in(main) != nullptr});
      if (all.back().has_command) guest_in(main)->describe(all.back(), all.size() == first + 1);
    }
  }
  return all;
}

absl::Status prepare_guests(const experiment& what) {
  const std::vector<sim::user_node> nodes = nodes_of(what);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const guest_role* const guest = guest_in(
        std::ranges::find(what.roles(), nodes[i].role, &experiment::named_role::name)->main);
    if (absl::Status s = guest == nullptr ? absl::OkStatus() : guest->prepare(nodes, i); !s.ok())
      return s;
  }
  return absl::OkStatus();
}

struct node_description final : sim::system_description {
  experiment_maker make;
  std::shared_ptr<tally> sums;

  [[nodiscard]] std::unique_ptr<sim::system_under_test> begin(sim::findings& found) const override {
    return std::make_unique<node_subject>(make(), found, sums);
  }
};

}  // namespace

void describe_experiment(const experiment& what, sim::system_description& into) {
  if (what.mistake().empty()) into.nodes = nodes_of(what);
  into.has_cluster = what.has_cluster();
  into.has_guests = std::ranges::any_of(what.roles(), guest_in, &experiment::named_role::main);
  into.steps = steps_as_toml(what.steps());
  for (const experiment::named_program& each : what.programs())
    into.programs.push_back(each.name);
  // Files and reports are named after the first program, so there must be one.
  if (into.programs.empty() && !what.processes().empty())
    into.programs.push_back(what.processes().front().name);
  if (into.programs.empty() && !what.roles().empty())
    into.programs.push_back(what.roles().front().name);
}

tested_system system_of_nodes(const experiment_maker& make) {
  const auto about = std::make_shared<node_description>();
  const experiment once = make();
  describe_experiment(once, *about);
  about->make = make;
  about->sums = std::make_shared<tally>();
  const auto prepare = [make] {
    return prepare_guests(make());
  };
  return {about, about->sums, once.mistake(), prepare};
}

}  // namespace atomix::testing

// SPDX-License-Identifier: Apache-2.0
#include "sim/workload/system_under_test.hpp"

#include "sim/cluster/score_machines.hpp"
#include "sim/resources/resource_type.hpp"
#include "sim/workload/resource_program.hpp"

#include <utility>

namespace atomix::sim {
namespace {

class catalog_system final : public system_under_test {
 public:
  resources::machine_registry machines() override {
    return with_last_score(resources::builtin_machines());
  }
  resources::machine_registry older_machines() override {
    return with_first_score(resources::builtin_machines());
  }
  std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) override {
    const auto types = resource_types();
    if (position == types.size()) return make_various_program(std::move(parts), holdings);
    return make_resource_program(types[position], std::move(parts), holdings);
  }
};

}  // namespace

const topic& catalog_topic() {
  static const topic all = [] {
    topic made;
    for (const resource_type& each : resource_types())
      made.programs.emplace_back(each.name);
    made.programs.emplace_back("various");
    made.replaced.emplace("solo", "various");
    made.begin = [](findings&) {
      return std::make_unique<catalog_system>();
    };
    return made;
  }();
  return all;
}

}  // namespace atomix::sim

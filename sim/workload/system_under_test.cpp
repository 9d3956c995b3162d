// SPDX-License-Identifier: Apache-2.0
#include "sim/workload/system_under_test.hpp"

#include "sim/cluster/score_machines.hpp"
#include "sim/resources/resource_type.hpp"
#include "sim/workload/resource_program.hpp"

#include <utility>

namespace atomix::sim {
namespace {

std::vector<program_maker>& added_programs() {
  static std::vector<program_maker> all;
  return all;
}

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
    if (position > types.size())
      return added_programs().at(position - types.size() - 1)(std::move(parts), holdings);
    if (position == types.size()) return make_various_program(std::move(parts), holdings);
    return make_resource_program(types[position], std::move(parts), holdings);
  }
};

system_description& catalog() {
  static system_description all = [] {
    system_description made;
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

}  // namespace

const system_description& catalog_description() {
  return catalog();
}

void add_to_catalog(const std::string& name, program_maker make) {
  catalog().programs.push_back(name);
  ++catalog().added;
  added_programs().push_back(std::move(make));
}

}  // namespace atomix::sim

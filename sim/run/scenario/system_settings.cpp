// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/system_settings.hpp"

#include <nlohmann/json.hpp>

namespace atomix::sim {

std::unique_ptr<system_settings> system_settings::clone() const {
  return std::make_unique<system_settings>(*this);
}

void system_settings::each_number(const number_visitor& visit) {
  visit(grain_field, grain);
  visit(step_field, step);
}

// Format 1 had this field for all systems, although it means nothing without replicas.
void system_settings::convert_format_1(
    nlohmann::json& file, const std::vector<std::string>& /*programs*/) const {
  file.erase("core");
}

std::vector<any_settings> system_settings::more_usual() const {
  const system_settings usual;
  std::vector<any_settings> all;
  const auto add = [&](sim_duration new_grain, sim_duration new_step) {
    any_settings& added = all.emplace_back(*this);
    added->grain = new_grain;
    added->step = new_step;
  };
  if (grain != usual.grain && step != usual.step) add(usual.grain, usual.step);
  if (grain != usual.grain) add(usual.grain, step);
  if (step != usual.step) add(grain, usual.step);
  return all;
}

}  // namespace atomix::sim

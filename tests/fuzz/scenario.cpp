// SPDX-License-Identifier: Apache-2.0
// The file of a scenario, for `atomix sim --replay`.
#include "sim/run/scenario/scenario_file.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include "tests/fuzz/target.hpp"

namespace {

// Stands for the catalog, which needs the whole simulator.
struct few_programs final : atomix::sim::system_description {
  few_programs() { programs = {"counter", "lock", "various"}; }

  [[nodiscard]] std::unique_ptr<atomix::sim::system_under_test> begin(
      atomix::sim::findings& /*found*/) const override {
    return nullptr;
  }
  [[nodiscard]] atomix::sim::scenario blank() const override {
    return atomix::sim::cluster_scenario();
  }
};

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix;
  static const few_programs about;
  const auto found = sim::parse_repro(fuzz::text_of(data, size), about);
  if (!found.ok()) return 0;
  const std::string text = sim::to_json(*found, about);
  const auto again = sim::parse_repro(text, about);
  ATOMIX_CHECK(
      again.ok() && sim::to_json(*again, about) == text, "a scenario that is written can be read");
  return 0;
}

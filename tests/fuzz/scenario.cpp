// SPDX-License-Identifier: Apache-2.0
// The file of a scenario, for `atomix sim --replay`.
#include "sim/run/scenario/scenario_file.hpp"

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix;
  const auto found = sim::parse_repro(fuzz::text_of(data, size));
  if (!found.ok()) return 0;
  const std::string text = sim::to_json(*found);
  const auto again = sim::parse_repro(text);
  ATOMIX_CHECK(
      again.ok() && sim::to_json(*again) == text, "a scenario that is written can be read");
  return 0;
}

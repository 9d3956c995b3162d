// SPDX-License-Identifier: Apache-2.0
// Runs the seeds FIRST to LAST for SECONDS each and prints the trace hash of each, which must be
// the same in every process. Exits with 1 at the first violation. A fourth argument is optional:
// "lie": disks lose data that they reported as synced, and power losses are the only faults;
// "trace": prints all lines of a trace before its hash.
#include "sim/run/run.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

int main(int count, char** arguments) {
  using namespace atomix;
  if (count < 4) return 254;
  const auto number = [&](int i) {
    return std::strtoull(arguments[i], nullptr, 10);
  };
  for (std::uint64_t seed = number(1); seed <= number(2); ++seed) {
    sim::run_options options = sim::catalog_run();
    options.seed = seed;
    options.time = number(3) * sim::second;
    options.nodes = options.clients = 0;                                             // drawn
    if (seed > 250) options.about = sim::describe_catalog({.focus = std::nullopt});  // drawn too
    const std::string_view wish = count > 4 ? arguments[4] : "";
    if (wish == "trace") {
      options.trace = [](const std::string& line) {
        std::puts(line.c_str());
      };
    }
    if (wish == "lie") {
      options.disks_lie = true;
      options.faults = {sim::fault_kind::blackout, sim::fault_kind::power_loss};
    }
    const sim::run_report report = sim::run(options);
    std::printf("%" PRIu64 " %016" PRIx64 "\n", seed, report.trace_hash);
    for (const sim::violation& v : report.violations) {
      const std::string at = sim::show_time(v.at);
      std::printf(
          "%s %s: %s: %s\n", at.c_str(), v.where.c_str(), v.property.c_str(), v.sentence.c_str());
    }
    if (!report.ok()) return 1;
  }
  return 0;
}

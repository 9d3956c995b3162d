// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/format_1.hpp"

#include <algorithm>
#include <cstddef>
#include <map>

namespace atomix::sim {
namespace {

using nlohmann::json;

bool holds(const json& object, const char* field, const json& value) {
  return object.contains(field) && object[field] == value;
}

void replace_number_by_name(json& file, const char* field, const std::vector<std::string>& names) {
  for (std::size_t number = 0; number < names.size(); ++number)
    if (holds(file, field, number)) file[field] = names[number];
}

// Replaces the value of `field` in each element of the list.
void rename_in(json& file, const char* list, const char* field, const json& from, const json& to) {
  if (!file.contains(list)) return;
  for (json& each : file[list])
    if (holds(each, field, from)) each[field] = to;
}

void rename_faults(json& file) {
  const std::map<std::string, std::string> names{
      {"killed", "kill"},
      {"stopped", "stop"},
      {"paused", "pause"},
      {"client-stalled", "stall"},
      {"power-loss", "power-cut"},
      {"isolated", "isolate"},
      {"failed-sync", "fail-sync"},
      {"failed-write", "fail-write"}};
  for (const auto& [former, present] : names) {
    rename_in(file, "faults", "kind", former, present);
    rename_in(file, "faults", "kind", "process-" + former, "process-" + present);
  }
}

}  // namespace

void convert_format_1(json& file, const std::vector<std::string>& programs) {
  if (!holds(file, "format", 1)) return;
  file["format"] = 2U;
  file["version"] = "0.13.0 or earlier";
  // These turned off repair, checks, comparisons of states, or parts of the guests' kernel.
  if (holds(file, "scrub_ms", 0)) file.erase("scrub_ms");
  file.erase("member_checks");
  file.erase("quiet_rounds");
  file.erase("guest_kernel");
  replace_number_by_name(file, "disk_model", {"posix", "posix", "ext4"});
  replace_number_by_name(file, "finish", {"soon", "after-faults", "never"});
  std::vector<std::string> drills(12, "none");  // drills that no longer exist
  drills.insert(drills.end(), {"kinds", "reads"});
  replace_number_by_name(file, "scripted_drill", drills);
  rename_faults(file);
  if (std::ranges::find(programs, "solo") == programs.end())
    rename_in(file, "calls", "program", "solo", "various");
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/format_1.hpp"

#include <cstddef>
#include <map>

namespace atomix::sim {
namespace {

using nlohmann::json;

bool holds(const json& object, const char* field, const json& value) {
  return object.contains(field) && object[field] == value;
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

void replace_number_by_name(json& file, const char* field, const std::vector<std::string>& names) {
  for (std::size_t number = 0; number < names.size(); ++number)
    if (holds(file, field, number)) file[field] = names[number];
}

void rename_in(json& file, const char* list, const char* field, const json& from, const json& to) {
  if (!file.contains(list)) return;
  for (json& each : file[list])
    if (holds(each, field, from)) each[field] = to;
}

void convert_format_1(
    json& file, const system_settings& of, const std::vector<std::string>& programs) {
  if (!holds(file, "format", 1)) return;
  file["format"] = 2U;
  file["version"] = "0.13.0 or earlier";
  file.erase("guest_kernel");  // it turned off parts of the guests' kernel
  replace_number_by_name(file, "disk_model", {"posix", "posix", "ext4"});
  rename_faults(file);
  of.convert_format_1(file, programs);
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/command.hpp"

#include "actors/config/quantities.hpp"
#include "sim/testing/guest_role.hpp"

#include <absl/strings/str_cat.h>

#include <cstdlib>

namespace atomix::testing {

program_function command(std::string line, command_options how) {
  const auto variable = [](const char* name) -> std::string {
    const char* const text = std::getenv(name);
    return text == nullptr ? "" : text;
  };
  guest::debugging debug{!variable("ATOMIX_TRACE_CALLS").empty()};
  for (const char* name : {"ATOMIX_REPORT", "ATOMIX_TRACE"})
    if (!variable(name).empty()) debug.outputs.push_back(variable(name));
  if (const std::string moment = variable("ATOMIX_CORES_AT"); !moment.empty()) {
    const auto at = parse_seconds(moment);
    if (!at.ok()) {
      return guest_role(
          absl::InvalidArgumentError(absl::StrCat("ATOMIX_CORES_AT: ", at.status().message())));
    }
    debug.cores_at = *at;
  }
  return guest_role(guest::check_settings({std::move(line), std::move(how), std::move(debug)}));
}

}  // namespace atomix::testing

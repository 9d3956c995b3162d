// SPDX-License-Identifier: Apache-2.0
// Which keys of a Compose service the simulator takes.
#include "sim/testing/system_files/compose_project.hpp"

#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

constexpr const char* honoured_keys =
    "image command entrypoint environment user working_dir volumes tmpfs configs secrets read_only "
    "depends_on healthcheck restart stop_signal stop_grace_period scale hostname domainname "
    "container_name networks links stdin_open ulimits group_add deploy.replicas "
    "deploy.restart_policy ports expose";
// They concern only the engine or the host, or ask for what each guest has.
constexpr const char* idle_keys =
    "build pull_policy pull_refresh_after labels label_file annotations logging "
    "attach profiles develop init tty shm_size mem_reservation oom_score_adj deploy.labels "
    "deploy.placement deploy.update_config deploy.rollback_config "
    "deploy.resources.reservations.cpus deploy.resources.reservations.memory";

bool is_among(const std::string& key, const char* keys) {
  const std::set<std::string> all = absl::StrSplit(keys, ' ');
  return all.contains(key);
}

bool is_harmless(const std::string& key, const compose_value& value) {
  return key.substr(key.rfind('.') + 1).starts_with("x-") || value.raw().empty()
         || value.raw() == false || (key == "platform" && value.text().starts_with("linux/amd64"))
         || (key == "network_mode" && value.text() == "bridge")
         || (key == "deploy.mode" && value.text() == "replicated");
}

// NOLINTNEXTLINE(misc-no-recursion): the nesting of a project is limited
void list_refused(
    const compose_value& table, const std::string& prefix, std::vector<std::string>& into) {
  for (const auto& [name, value] : table.entries()) {
    const std::string key = prefix + name;
    if (is_among(key, honoured_keys) || is_among(key, idle_keys) || is_harmless(key, value))
      continue;
    if (is_among(key, "deploy deploy.resources deploy.resources.reservations")) {
      list_refused(value, key + ".", into);
    } else {
      into.push_back(value.place());
    }
  }
}

}  // namespace

void refuse_unknown_keys(const compose_project& project) {
  std::vector<std::string> refused;
  for (const auto& [name, service] : project.services)
    list_refused(service, "", refused);
  if (refused.empty()) return;
  throw wrong_project{
      absl::StrJoin(refused, "; ")
      + ": the simulator cannot honour that. If the service works without it, set the key to "
        "!reset null in an override file"};
}

}  // namespace atomix::guest

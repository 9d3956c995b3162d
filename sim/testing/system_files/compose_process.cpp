// SPDX-License-Identifier: Apache-2.0
// The keys of a Compose service that say what runs, and when.
#include "sim/guest/base/command_words.hpp"
#include "sim/testing/system_files/compose_project.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/time.h>

#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

void copy_text(const compose_value& from, const char* key, toml::table& to) {
  if (!from.text().empty()) to.insert(key, from.text());
}

// Compose has the durations of Go, such as 1m30s.
void copy_duration(const compose_value& from, const char* key, toml::table& to) {
  if (!from.is_given()) return;
  absl::Duration time;
  if (!absl::ParseDuration(from.text(), &time) || time < absl::ZeroDuration()
      || time > absl::Hours(1))
    from.refuse("give a duration of at most 1 hour, such as 30s");
  to.insert(
      key, absl::StrCat(absl::ToInt64Milliseconds(absl::Ceil(time, absl::Milliseconds(1))), "ms"));
}

// An entry point drops the arguments of the image, also if it is empty.
void add_command(const compose_value& service, toml::table& role) {
  const std::string arguments = text_of_words(service["command"].texts());
  if (service["entrypoint"].is_given()) {
    const std::string words = text_of_words(service["entrypoint"].texts()) + arguments;
    if (words.empty())
      service["command"].refuse("the entry point is empty, so the service needs one");
    role.insert("command", "exec" + words);
  } else if (service["command"].is_given()) {
    role.insert("arguments", arguments + " ");
  }
}

// The simulator sets the variables for the SDKs itself. One without a value is removed.
void add_variables(const compose_value& service, toml::table& role) {
  toml::table all;
  toml::array unset;
  for (const auto& [name, value] : service["environment"].entries()) {
    const bool is_for_sdk = name == "ANTITHESIS_OUTPUT_DIR" || name == "ANTITHESIS_SDK_LOCAL_OUTPUT"
                            || name == "ANTITHESIS_STOP_FAULTS";
    if (value.is_given() && !is_for_sdk) all.insert(name, value.text());
    if (!value.is_given()) unset.push_back(name);
  }
  role.insert("environment", std::move(all));
  if (!unset.empty()) role.insert("unset", std::move(unset));
}

toml::table health_check_of(const compose_value& given) {
  toml::table health;
  const std::string command =
      given["disable"].is_true() ? "none" : command_of_health_test(given["test"].texts());
  if (!command.empty()) health.insert("command", command);
  for (const char* key : {"interval", "timeout", "start_period", "start_interval"})
    copy_duration(given[key], key, health);
  if (const std::int64_t retries = given["retries"].number_or(0); retries != 0)
    health.insert("retries", retries);
  return health;
}

toml::table dependencies_of(const compose_project& project, const compose_value& service) {
  const std::map<std::string, std::string> conditions{
      {"service_started", "started"},
      {"service_healthy", "ready"},
      {"service_completed_successfully", "completed"}};
  toml::table all;
  for (const auto& [other, how] : service["depends_on"].entries()) {
    const auto condition = conditions.find(how["condition"].text());
    if (condition == conditions.end()) how["condition"].refuse("the simulator does not know it");
    const bool is_optional =
        how["required"].raw() == false || project.all["services"][other].is_given();
    if (project.services.contains(other) || !is_optional) all.insert(other, condition->second);
  }
  return all;
}

std::string restart_of(const compose_value& service) {
  const compose_value policy = service["deploy"]["restart_policy"];
  if (!policy.is_given()) return service["restart"].is_given() ? service["restart"].text() : "no";
  const std::string condition = policy["condition"].text();
  if (condition != "on-failure") return condition == "none" ? "no" : "always";
  const std::int64_t attempts = policy["max_attempts"].number_or(0);
  return attempts == 0 ? condition : absl::StrCat(condition, ":", attempts);
}

// Guests have no other limit.
void add_open_files(const compose_value& limit, toml::table& role) {
  constexpr std::int64_t unlimited = 1 << 20;
  const std::int64_t soft = (limit.raw().is_object() ? limit["soft"] : limit).number_or(0);
  if (soft != 0) role.insert("open_files", soft < 0 ? unlimited : soft);
}

// A crash would repeat a job that the others only wait for, such as a migration. A job often
// inherits the health check of a server.
bool is_awaited_job(const compose_project& project, const compose_value& service) {
  for (const auto& [name, other] : project.services) {
    for (const auto& [needed, how] : other["depends_on"].entries()) {
      if (&project.all["services"][needed].raw() == &service.raw()
          && how["condition"].text() == "service_completed_successfully")
        return true;
    }
  }
  return false;
}

}  // namespace

std::int64_t replicas_of(const compose_value& service) {
  constexpr std::int64_t most = 40;
  const compose_value given =
      service["scale"].is_given() ? service["scale"] : service["deploy"]["replicas"];
  const std::int64_t count = given.number_or(1);
  if (count < 0 || count > most) given.refuse("give a number from 0 to 40");
  return count;
}

void add_process(const compose_project& project, const compose_value& service, toml::table& role) {
  role.insert("container", true);
  add_command(service, role);
  add_variables(service, role);
  copy_text(service["user"], "user", role);
  toml::array groups;
  for (const std::string& each : service["group_add"].texts())
    groups.push_back(each);
  role.insert("groups", std::move(groups));
  copy_text(service["working_dir"], "directory", role);
  if (toml::table health = health_check_of(service["healthcheck"]); !health.empty())
    role.insert("health", std::move(health));
  role.insert("depends_on", dependencies_of(project, service));
  role.insert("server", !service["ports"].items().empty() || !service["expose"].items().empty());
  role.insert("restart", restart_of(service));
  copy_text(service["stop_signal"], "stop_signal", role);
  copy_duration(service["stop_grace_period"], "stop_timeout", role);
  if (role["stop_timeout"] == "0ms") role.insert_or_assign("stop_timeout", "1ms");
  role.insert("open_input", service["stdin_open"].is_true());
  add_open_files(service["ulimits"]["nofile"], role);
  if (!is_awaited_job(project, service)) return;
  role.insert("faults", false);
  role.insert_or_assign("health", toml::table{{"command", "none"}});
}

}  // namespace atomix::guest

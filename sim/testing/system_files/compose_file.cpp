// SPDX-License-Identifier: Apache-2.0
// Reads a Compose project. Docker Compose parses the YAML, and resolves its variables.
#include "actors/config/json_shape.hpp"
#include "sim/guest/base/host_command.hpp"
#include "sim/guest/images/image.hpp"
#include "sim/testing/system_files/compose_project.hpp"
#include "sim/testing/system_files/system_table.hpp"
#include "sim/world/record/escape.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

constexpr std::size_t project_kibibytes_max = 4'096;
constexpr const char* own_key = "x-atomix";
constexpr const char* misplaced_settings =
    "Compose drops the key x-atomix of a service. Put its settings under the x-atomix at the top "
    "of the file, as services.NAME";

// --- The project as JSON

nlohmann::json parse_project(const std::string& text) {
  constexpr std::size_t depth_max = 32;
  const json_shape shape{text, depth_max};
  if (shape.is_too_deep()) throw wrong_project{"JSON: it is nested too deeply"};
  if (const auto& name = shape.repeated_name())
    throw wrong_project{"JSON: an object has the key '" + visible(*name) + "' twice"};
  try {
    return nlohmann::json::parse(text);
  } catch (const nlohmann::json::exception& wrong) {
    throw wrong_project{"JSON: " + visible(wrong.what())};
  }
}

void merge_project(nlohmann::json& all, nlohmann::json next) {
  if (!all.is_null()) return all.merge_patch(next);
  all = std::move(next);
}

std::string output_of_compose(const std::vector<std::string>& paths) {
  std::string line = "docker compose";
  if (!output_of_host_command(line + " version 2>/dev/null")) line = "docker-compose";
  if (!output_of_host_command(line + " version 2>/dev/null")) {
    throw wrong_project{
        "YAML: reading it needs Docker Compose 2 or later, but no engine. Install it. Or run "
        "elsewhere: docker compose config --format json > compose.json, and give that file"};
  }
  for (const std::string& each : paths)
    absl::StrAppend(&line, " -f ", sim::shell_word(each));
  const std::optional<std::string> json = output_of_host_command(line + " config --format json");
  if (!json) {
    throw wrong_project{
        "YAML: this command has failed: " + visible(line) + " config --format json"};
  }
  // Only its output in YAML keeps that key, with the indentation of a service's keys.
  if (absl::StrContains(
          output_of_host_command(line + " config 2>/dev/null").value_or(""), "\n    x-atomix:"))
    throw wrong_project{absl::StrCat("key x-atomix: ", misplaced_settings)};
  return *json;
}

// --- Our own settings

template <class Value>
void put(toml::table& to, const std::string& key, Value value) {
  to.insert_or_assign(key, std::move(value));
}
template <class Value>
void put(toml::array& to, const std::string& /*key*/, Value value) {
  to.push_back(std::move(value));
}

template <class Container>
// NOLINTNEXTLINE(misc-no-recursion): the nesting of a project is limited
void convert(const compose_value& from, const std::string& key, Container& to) {
  if (from.raw().is_object()) {
    toml::table table;
    for (const auto& [name, each] : from.entries())
      convert(each, name, table);
    put(to, key, std::move(table));
  } else if (from.raw().is_array()) {
    toml::array list;
    for (const compose_value& each : from.items())
      convert(each, {}, list);
    put(to, key, std::move(list));
  } else if (from.raw().is_boolean()) {
    put(to, key, from.is_true());
  } else if (from.raw().is_number()) {
    put(to, key, from.number_or(0));
  } else if (from.is_given()) {
    put(to, key, from.text());
  }
}

// Compose writes a date with a time of day.
toml::date date_in(const compose_value& given) {
  std::chrono::year_month_day day;
  if (!(std::istringstream{given.text()} >> std::chrono::parse("%F", day)))
    given.refuse("give a date such as 2030-01-01");
  return {
      static_cast<int>(day.year()),
      static_cast<unsigned>(day.month()),
      static_cast<unsigned>(day.day())};
}

void add_own_settings(const compose_project& project, toml::table& system) {
  const compose_value own = project.all[own_key];
  for (const auto& [key, value] : own.entries()) {
    if (key == "role") value.refuse("the settings of services go under services");
    if (key == "date") system.insert(key, date_in(value));
    if (key != "date" && key != "services") convert(value, key, system);
  }
  for (const auto& [name, settings] : own["services"].entries()) {
    if (!project.all["services"][name].is_given())
      settings.refuse("the project has no such service");
    toml::table* const role = system["role"][name].as_table();
    for (const auto& [key, value] : settings.entries())
      if (role != nullptr) convert(value, key, *role);
  }
}

// --- The table

std::string image_of(
    const compose_project& project, const std::string& name, const std::string& images) {
  const compose_value& service = project.services.at(name);
  std::string image = service["image"].text();
  if (image.empty() && !service["build"].is_given())
    service["image"].refuse("the service needs one");
  if (image.empty()) image = project.all["name"].text() + "-" + name;
  const absl::StatusOr<std::string> found = find_image(image, images);
  if (!found.ok()) service["image"].refuse(std::string{found.status().message()});
  return *found;
}

// The images come last, so that a project can be checked without them.
toml::table table_of(const compose_project& project, const std::string& images) {
  refuse_unknown_keys(project);
  toml::table roles;
  for (const auto& [name, service] : project.services) {
    if (service[own_key].is_given()) service[own_key].refuse(misplaced_settings);
    add_process(project, service, *roles.insert(name, toml::table{}).first->second.as_table());
  }
  add_storage(project, roles);
  add_names_and_addresses(project, roles);
  // Clients in containers often sleep for many seconds before they begin.
  toml::table system{{"role", std::move(roles)}, {"time", "60s"}, {"sync_after_setup", true}};
  add_own_settings(project, system);
  for (const auto& [name, service] : project.services) {
    toml::table& role = *system["role"][name].as_table();
    if (!role.contains("image") && !role.contains("root"))
      role.insert("image", image_of(project, name, images));
  }
  return system;
}

// NOLINTNEXTLINE(misc-no-recursion): the nesting of a project is limited
bool holds(const toml::node& whole, const toml::node& part) {
  if (const toml::table* const table = whole.as_table()) {
    for (const auto& [key, each] : *table)
      if (holds(each, part)) return true;
  }
  return &whole == &part;
}

std::string place_in(
    const compose_project& project, const toml::table& system, const toml::node& part) {
  const std::map<std::string, std::string> keys_of_compose{
      {"arguments", "command"},
      {"directory", "working_dir"},
      {"groups", "group_add"},
      {"health", "healthcheck"},
      {"mounts", "volumes"},
      {"aliases", "networks"},
      {"addresses", "networks"},
      {"stop_timeout", "stop_grace_period"},
      {"test_commands", "image"}};
  const compose_value own = project.all[own_key];
  for (const auto& [name, service] : project.services) {
    const toml::table& role = *system["role"][name].as_table();
    for (const auto& [each, value] : role) {
      const std::string key{each.str()};
      if (!holds(value, part)) continue;
      if (own["services"][name][key].is_given()) return own["services"][name][key].place();
      return service[keys_of_compose.contains(key) ? keys_of_compose.at(key) : key].place();
    }
    if (&role == &part) return service.place();
  }
  for (const auto& [key, value] : system)
    if (key != "role" && holds(value, part)) return own[std::string{key.str()}].place();
  return "key services";
}

}  // namespace

absl::StatusOr<system_file> read_compose_files(
    const std::vector<std::string>& paths, const std::string& images, const debugging& debug) {
  const bool are_json =
      std::ranges::all_of(paths, [](const auto& each) { return each.ends_with(".json"); });
  std::string blamed = paths.front();
  try {
    nlohmann::json all;
    for (const std::string& each : paths) {
      const absl::StatusOr<std::string> text = read_settings_text(each, project_kibibytes_max);
      if (!text.ok()) return text.status();
      blamed = each;
      if (are_json) merge_project(all, parse_project(*text));
    }
    blamed = paths.front();
    if (!are_json) all = parse_project(output_of_compose(paths));
    compose_project project{
        {all, ""}, {}, std::filesystem::absolute(blamed).lexically_normal().parent_path()};
    if (!all.is_object()) throw wrong_project{"JSON: it must be an object with the key services"};
    for (const auto& [name, given] : project.all["services"].entries()) {
      const compose_value service{given.raw(), "service " + name};
      if (replicas_of(service) != 0) project.services.emplace(name, service);
    }
    if (project.services.empty()) project.all["services"].refuse("the project has no service");
    const toml::table system = table_of(project, images);
    return read_system_table(system, blamed, debug, [&](const toml::node& part) {
      return place_in(project, system, part);
    });
  } catch (const wrong_project& wrong) {
    return absl::InvalidArgumentError(absl::StrCat(visible(blamed), ", ", wrong.what()));
  }
}

}  // namespace atomix::guest

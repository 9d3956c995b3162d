// SPDX-License-Identifier: Apache-2.0
// The keys of a Compose service that say which files it sees.
#include "sim/guest/base/root_path.hpp"
#include "sim/testing/system_files/compose_project.hpp"

#include <filesystem>
#include <map>
#include <string>
#include <system_error>
#include <utility>

namespace atomix::guest {

namespace {

struct source_use {
  std::int64_t nodes = 0;
  bool is_written = false;
};

// Equal for the mounts that show the same files; empty for those that no other shows.
std::string source_of(const compose_value& volume) {
  const std::string source = volume["source"].text();
  return source.empty() ? "" : volume["type"].text() + ":" + source;
}

std::map<std::string, source_use> uses_of_sources(const compose_project& project) {
  std::map<std::string, source_use> all;
  for (const auto& [name, service] : project.services) {
    for (const compose_value& volume : service["volumes"].items()) {
      source_use& use = all[source_of(volume)];
      use.nodes += replicas_of(service);
      use.is_written = use.is_written || !volume["read_only"].is_true();
    }
  }
  all[""] = {};
  return all;
}

void refuse_other_storage(const compose_project& project, const compose_value& volume) {
  const std::string type = volume["type"].text();
  if (type != "volume" && type != "bind" && type != "tmpfs")
    volume.refuse("the simulator has no mounts of the type " + visible(type));
  if (volume["volume"]["subpath"].is_given()) volume.refuse("the simulator cannot honour subpath");
  if (volume["volume"]["nocopy"].is_true()) volume.refuse("the simulator cannot honour nocopy");
  const compose_value declared = project.all["volumes"][volume["source"].text()];
  const std::string driver = type == "volume" ? declared["driver"].text() : "";
  if (type == "volume"
      && (declared["driver_opts"].is_given() || (!driver.empty() && driver != "local")))
    volume.refuse("the simulator cannot honour the driver of " + visible(volume["source"].text()));
}

// Docker makes a missing source. Outside the project, such as /var/run/docker.sock, that is a
// mistake.
bool is_new_directory(const compose_project& project, const std::string& source) {
  const std::filesystem::path path = (project.directory / source).lexically_normal();
  std::error_code error;
  return !std::filesystem::exists(path, error)
         && is_within(path.native(), project.directory.native());
}

void add_volume(
    const compose_project& project,
    const compose_value& volume,
    source_use use,
    toml::table& role) {
  refuse_other_storage(project, volume);
  const std::string target = volume["target"].text();
  const std::string source = volume["source"].text();
  const bool has_tests = is_within(target, "/opt/antithesis/test");
  const bool is_bound =
      volume["type"].text() == "bind" && (has_tests || !is_new_directory(project, source));
  const bool is_shared = use.nodes > 1 && use.is_written;
  const bool is_read_only = volume["read_only"].is_true();
  toml::table mount{{"read_only", is_read_only}};
  if (volume["type"].text() == "tmpfs") {
    mount.insert("tmpfs", true);
  } else if (!is_bound && !is_shared && !is_read_only) {
    return role["volumes"].as_array()->push_back(target);
  }
  if (is_bound) mount.insert("bind", source);
  if (!mount.contains("tmpfs") && (is_shared || !is_bound))
    mount.insert("shared", source.empty() ? volume.place() + target : source_of(volume));
  role["mounts"].as_table()->insert_or_assign(target, std::move(mount));
}

// `kind` is "configs" or "secrets".
void add_files(
    const compose_project& project,
    const compose_value& service,
    const char* kind,
    const std::filesystem::path& directory,
    toml::table& mounts) {
  for (const compose_value& each : service[kind].items()) {
    const std::string name = each["source"].text();
    const std::string file = project.all[kind][name]["file"].text();
    if (file.empty()) each.refuse("the simulator takes '" + visible(name) + "' only from a file");
    const std::string target = each["target"].is_given() ? each["target"].text() : name;
    mounts.insert_or_assign(
        (directory / target).string(), toml::table{{"bind", file}, {"read_only", true}});
  }
}

}  // namespace

void add_storage(const compose_project& project, toml::table& roles) {
  const std::map<std::string, source_use> uses = uses_of_sources(project);
  for (const auto& [name, service] : project.services) {
    toml::table& role = *roles[name].as_table();
    role.insert("read_only", service["read_only"].is_true());
    role.insert("volumes", toml::array{});
    toml::table& mounts = *role.insert("mounts", toml::table{}).first->second.as_table();
    for (const compose_value& volume : service["volumes"].items())
      add_volume(project, volume, uses.at(source_of(volume)), role);
    for (const std::string& each : service["tmpfs"].texts())
      mounts.insert_or_assign(each.substr(0, each.find(':')), toml::table{{"tmpfs", true}});
    add_files(project, service, "configs", "/", mounts);
    add_files(project, service, "secrets", "/run/secrets", mounts);
  }
}

}  // namespace atomix::guest

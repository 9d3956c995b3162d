// SPDX-License-Identifier: Apache-2.0
// The keys of a Compose service that say which files it sees.
#include "sim/guest/base/root_path.hpp"
#include "sim/testing/system_files/compose_project.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

struct source_use {
  std::int64_t nodes = 0;
  bool is_written = false;
};

struct service_mount {
  compose_value given;  // for its type and its place
  std::string source;
  std::string target;
  bool is_read_only;

  // Equal for the mounts that show the same files; empty for those that no other shows.
  [[nodiscard]] std::string files() const {
    return source.empty() ? "" : given["type"].text() + ":" + source;
  }
  [[nodiscard]] bool is_bind() const { return given["type"].text() == "bind"; }
};

std::vector<service_mount> given_mounts(
    const compose_project& project, const compose_value& service) {
  std::vector<service_mount> all;
  for (const compose_value& each : service["volumes"].items()) {
    service_mount& mount = all.emplace_back(
        each, each["source"].text(), each["target"].text(), each["read_only"].is_true());
    if (mount.source.empty()) continue;
    if (mount.is_bind()) {
      mount.source = (project.directory / mount.source / "").lexically_normal().parent_path();
    } else if (
        const compose_value name = project.all["volumes"][mount.source]["name"]; name.is_given()) {
      mount.source = name.text();
    }
  }
  return all;
}

// Returns where `outer`, which is one of `own`, shows the source of `inner`; empty if nowhere.
std::string target_of_inner(
    const service_mount& inner, const service_mount& outer, const std::vector<service_mount>& own) {
  if (!inner.is_bind() || !outer.is_bind() || !is_within(inner.source, outer.source)) return {};
  const std::string target = outer.target + inner.source.substr(outer.source.size());
  const auto hides_it = [&](const service_mount& each) {
    return is_within(target, each.target) && !is_within(outer.target, each.target);
  };
  return std::ranges::any_of(own, hides_it) ? "" : target;
}

// If one service binds ./app and another ./app/data, the first gets a further mount for `data`.
std::vector<service_mount> mounts_of(const compose_project& project, const compose_value& service) {
  const std::vector<service_mount> own = given_mounts(project, service);
  std::vector<service_mount> all = own;
  for (const auto& [name, other] : project.services) {
    for (const auto& [inner, outer] :
         std::views::cartesian_product(given_mounts(project, other), own)) {
      const std::string target = target_of_inner(inner, outer, own);
      const bool is_written = !inner.is_read_only || !outer.is_read_only;
      if (is_written && !target.empty()
          && !std::ranges::contains(all, target, &service_mount::target))
        all.emplace_back(inner.given, inner.source, target, outer.is_read_only);
    }
  }
  return all;
}

std::map<std::string, source_use> uses_of_sources(const compose_project& project) {
  std::map<std::string, source_use> all;
  for (const auto& [name, service] : project.services) {
    for (const service_mount& each : mounts_of(project, service)) {
      source_use& use = all[each.files()];
      use.nodes += replicas_of(service);
      use.is_written = use.is_written || !each.is_read_only;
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

// Docker makes a missing source. Outside the project and /tmp, such as /var/run/docker.sock, that
// is a mistake.
bool is_new_directory(const compose_project& project, const std::string& source) {
  std::error_code error;
  return !std::filesystem::exists(source, error)
         && (is_within(source, project.directory.native()) || is_within(source, "/tmp"));
}

void add_volume(
    const compose_project& project,
    const service_mount& wanted,
    source_use use,
    toml::table& role) {
  const auto& [volume, source, target, is_read_only] = wanted;
  refuse_other_storage(project, volume);
  const bool has_tests = is_within(target, "/opt/antithesis/test");
  const bool is_bound = wanted.is_bind() && (has_tests || !is_new_directory(project, source));
  const bool is_shared = use.nodes > 1 && use.is_written;
  toml::table mount{{"read_only", is_read_only}};
  if (volume["type"].text() == "tmpfs") {
    mount.insert("tmpfs", true);
  } else if (!is_bound && !is_shared && !is_read_only) {
    return role["volumes"].as_array()->push_back(target);
  }
  if (is_bound) mount.insert("bind", source);
  if (!mount.contains("tmpfs") && (is_shared || !is_bound))
    mount.insert("shared", source.empty() ? volume.place() + target : wanted.files());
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
    for (const service_mount& each : mounts_of(project, service))
      add_volume(project, each, uses.at(each.files()), role);
    for (const std::string& each : service["tmpfs"].texts())
      mounts.insert_or_assign(each.substr(0, each.find(':')), toml::table{{"tmpfs", true}});
    add_files(project, service, "configs", "/", mounts);
    add_files(project, service, "secrets", "/run/secrets", mounts);
  }
}

}  // namespace atomix::guest

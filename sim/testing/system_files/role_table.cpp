// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/system_files/role_table.hpp"

#include "sim/testing/guest_role.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

void read_tables_of_role(table_reader& keys, testing::command_options& options) {
  if (const toml::node* const tags = keys.find("tags")) {
    const table_reader tag_tables{*tags, "tags"};
    for (const auto& [name, patterns] : tag_tables.all()) {
      table_reader tag{patterns, "a tag"};
      tag.read("on", options.tags[std::string{name.str()}].on);
      tag.read("off", options.tags[std::string{name.str()}].off);
      tag.expect_no_others();
      if (!tag.all().contains("on")) refuse_at(patterns, "a tag needs the key on");
    }
  }
  keys.read("environment", options.environment);
  keys.read("show", options.show, "paths");
  keys.read("actions", options.actions);
}

void read_mounts(const toml::node& table, testing::command_options& options) {
  const table_reader mounts{table, "mounts"};
  for (const auto& [path, settings] : mounts.all()) {
    testing::command_options::mount& mount = options.mounts[std::string{path.str()}];
    table_reader keys{settings, "a mount"};
    keys.read("bind", mount.bind);
    keys.read("shared", mount.shared);
    keys.read("tmpfs", mount.tmpfs);
    keys.read("read_only", mount.read_only);
    keys.expect_no_others();
  }
}

void read_health(const toml::node& table, testing::command_options::health_check& health) {
  table_reader keys{table, "health"};
  keys.read("command", health.command);
  keys.read("interval", health.interval);
  keys.read("timeout", health.timeout);
  keys.read("start_period", health.start_period);
  keys.read("start_interval", health.start_interval);
  keys.read("retries", health.retries);
  keys.expect_no_others();
}

void read_keys_of_containers(table_reader& keys, testing::command_options& options) {
  keys.read("root", options.root);
  keys.read("image", options.image);
  keys.read("arguments", options.arguments);
  keys.read("volumes", options.volumes, "paths");
  keys.read("unset", options.unset, "names");
  keys.read_size("image_limit", options.image_limit);
  keys.read("container", options.container);
  keys.read("user", options.user);
  keys.read("groups", options.groups, "groups");
  keys.read("directory", options.directory);
  keys.read("read_only", options.read_only);
  if (const toml::node* const mounts = keys.find("mounts")) read_mounts(*mounts, options);
  keys.read("hostname", options.hostname);
  keys.read("aliases", options.aliases, "names");
  keys.read("addresses", options.addresses, "addresses");
  keys.read("depends_on", options.depends_on);
  if (const toml::node* const health = keys.find("health")) read_health(*health, options.health);
  keys.read("server", options.server);
  keys.read("restart", options.restart);
  keys.read("stop_signal", options.stop_signal);
  keys.read("open_files", options.open_files);
  keys.read("open_input", options.open_input);
  keys.read("test_commands", options.test_commands);
}

void refuse_idle_keys(const toml::table& role) {
  // Each key, and the one that it needs.
  constexpr std::pair<const char*, const char*> needs[] = {
      {"timeout", "calls"},
      {"rate", "calls"},
      {"keys", "calls"},
      {"image_limit", "image"},
      {"setup_timeout", "setup"},
      {"action_timeout", "actions"},
      {"check_timeout", "check"}};
  for (const auto& [key, needed] : needs) {
    // The command of a role that runs after the faults is its check.
    const bool is_implied =
        needed == std::string_view{"check"} && role["after_faults"].value_or(false);
    if (role.contains(key) && !role.contains(needed) && !is_implied)
      refuse_at(*role.get(key), no_effect(key, absl::StrCat("the role has no ", needed)));
  }
}

}  // namespace

void refuse_option(const toml::node& role, const std::string& sentence) {
  const toml::node* const key = role.as_table()->get(sentence.substr(0, sentence.find(':')));
  refuse_at(key == nullptr ? role : *key, sentence);
}

testing::experiment::named_role read_role(
    const std::string& name, const toml::node& table, role_settings role) {
  table_reader keys{table, "role." + name};
  testing::command_options& options = role.options;
  testing::node_options how;
  keys.read("command", role.command);
  keys.read("names", how.names, "names");
  std::size_t count = std::max<std::size_t>(how.names.size(), 1);
  keys.read("count", count);
  keys.read("ready", options.ready);
  keys.read("never", options.never);
  keys.read("calls", options.calls);
  keys.read("timeout", options.timeout);
  keys.read("rate", options.rate);
  keys.read("keys", options.keys);
  keys.read("isolation", options.isolation);
  keys.read("data", options.data);
  keys.read("prepare", options.prepare);
  keys.read("cpu_limit", options.cpu_limit);
  keys.read("faults", how.faults);
  keys.read("strict", options.strict);
  keys.read("exit_codes", options.exit_codes);
  for (const auto& [key, value] : time_limits)
    keys.read(key, options.*value);
  keys.read("disk_damage", how.disk_damage);
  keys.read("after_faults", how.after_faults);
  read_tables_of_role(keys, options);
  keys.read("upgrade", options.upgrade);
  keys.read("setup", options.setup);
  keys.read("check", options.check);
  read_keys_of_containers(keys, options);
  keys.expect_no_others();
  auto checked = check_settings(std::move(role));
  if (!checked.ok()) refuse_option(table, std::string{checked.status().message()});
  refuse_idle_keys(keys.all());
  if (keys.all().contains("health") && checked->options.health.command.empty()
      && keys.all()["health"]["command"].value_or(std::string{}).empty())
    refuse_option(table, "health: it needs a command");
  return {name, count, testing::guest_role(std::move(checked)), how};
}

}  // namespace atomix::guest

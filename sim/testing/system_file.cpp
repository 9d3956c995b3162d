// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/system_file.hpp"

#include "actors/base/toml_text.hpp"
#include "actors/config/quantities.hpp"
#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/guest_role.hpp"
#include "sim/testing/node_system.hpp"
#include "sim/testing/search/known_failures.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include "raft/base/text.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

[[noreturn]] void refuse_at(const toml::node& place, const std::string& what) {
  throw toml::parse_error{what.c_str(), place.source()};
}

/// Reads the keys of a table, and refuses those that nobody has asked for.
class table_reader {
 public:
  table_reader(const toml::node& node, const std::string& name) : table_(node.as_table()) {
    if (table_ == nullptr) refuse_at(node, visible(name) + " must be a table");
  }

  [[nodiscard]] const toml::table& all() const { return *table_; }
  const toml::node* find(const char* key) {
    known_.emplace_back(key);
    return table_->get(key);
  }
  void read(const char* key, std::string& into) { read_exact(key, into, "a text in quotes"); }
  void read(const char* key, bool& into) { read_exact(key, into, "true or false"); }
  void read(const char* key, std::size_t& into) {
    auto number = static_cast<std::int64_t>(into);
    read_exact(key, number, "a whole number");
    if (number <= 0) refuse_at(*table_->get(key), absl::StrCat(key, " must be at least 1"));
    into = static_cast<std::size_t>(number);
  }
  void read(const char* key, std::chrono::milliseconds& into) {
    std::string text = absl::StrCat(into.count(), "ms");
    read_exact(key, text, "a duration in quotes, such as \"3s\"");
    const auto parsed = parse_duration(text);
    if (!parsed.ok())
      refuse_at(*table_->get(key), absl::StrCat(key, ": ", parsed.status().message()));
    into = *parsed;
  }
  void read_size(const char* key, std::uint64_t& into) {
    std::string text = absl::StrCat(into);
    read_exact(key, text, "a size in quotes, such as \"2GiB\"");
    const auto parsed = parse_size(text);
    if (!parsed.ok())
      refuse_at(*table_->get(key), absl::StrCat(key, ": ", parsed.status().message()));
    into = *parsed;
  }
  void read(const char* key, std::map<std::string, std::string>& into) {
    const toml::node* const given = find(key);
    if (given == nullptr) return;
    table_reader entries{*given, key};
    for (const auto& [name, text] : entries.all())
      entries.read(std::string{name.str()}.c_str(), into[std::string{name.str()}]);
  }
  void read(const char* key, std::vector<std::string>& into, const char* items) {
    const toml::node* const list = find(key);
    if (list == nullptr) return;
    if (!list->is_array() || !(list->as_array()->empty() || list->is_homogeneous<std::string>()))
      refuse_at(*list, absl::StrCat(key, " must be a list of ", items, " in quotes"));
    for (const toml::node& each : *list->as_array())
      into.push_back(each.ref<std::string>());
  }
  void read(const char* key, std::vector<int>& into) {
    const toml::node* const list = find(key);
    if (list == nullptr) return;
    const toml::array* const items = list->as_array();
    if (items == nullptr || !(items->empty() || items->is_homogeneous<std::int64_t>()))
      refuse_at(*list, absl::StrCat(key, " must be a list of whole numbers, such as [3]"));
    for (const toml::node& each : *items)
      into.push_back(each.value_or(-1));
  }
  template <class Value>
  void read_exact(const char* key, Value& into, const char* expected) {
    const toml::node* const found = find(key);
    if (found == nullptr) return;
    const std::optional<Value> given = found->value_exact<Value>();
    if (!given) refuse_at(*found, absl::StrCat(visible(key), " must be ", expected));
    into = *given;
  }
  void expect_no_others() const {
    for (const auto& [key, value] : *table_) {
      if (!std::ranges::contains(known_, key.str())) {
        refuse_at(
            value,
            absl::Substitute(
                "there is no key '$0' here: use one of $1",
                visible(key.str()),
                absl::StrJoin(known_, ", ")));
      }
    }
  }

 private:
  const toml::table* table_;
  std::vector<std::string> known_;
};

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

std::string no_effect(const char* key, const std::string& why) {
  return absl::StrCat(key, " has no effect, because ", why, ". Change that, or remove the key");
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

void add_role(
    const std::string& name, const toml::node& table, role_settings role, testing::experiment& to) {
  table_reader keys{table, "role." + name};
  testing::command_options& options = role.options;
  std::size_t count = 1;
  testing::node_options how;
  keys.read("command", role.command);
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
  keys.read("root", options.root);
  keys.read("image", options.image);
  keys.read("arguments", options.arguments);
  keys.read("volumes", options.volumes, "paths");
  keys.read_size("image_limit", options.image_limit);
  keys.expect_no_others();
  auto checked = check_settings(std::move(role));
  if (!checked.ok()) {
    const std::string wrong{checked.status().message()};
    const toml::node* const key = keys.all().get(wrong.substr(0, wrong.find(':')));
    refuse_at(key == nullptr ? table : *key, wrong);
  }
  refuse_idle_keys(keys.all());
  to.nodes(name, count, testing::guest_role(std::move(checked)), how);
  if (const std::string wrong = to.mistake(); !wrong.empty()) refuse_at(table, wrong);
}

testing::experiment read_roles(const toml::node& table, const role_settings& common) {
  std::multimap<toml::source_position, std::pair<std::string, const toml::node*>> in_order;
  const table_reader roles{table, "role"};
  for (const auto& [name, role] : roles.all())
    in_order.emplace(role.source().begin, std::pair{std::string{name.str()}, &role});
  testing::experiment all;
  all.without_cluster();
  for (const auto& [place, role] : in_order)
    add_role(role.first, *role.second, common, all);
  if (in_order.empty()) refuse_at(table, "write [role.NAME], such as [role.db]");
  return all;
}

bool cuts_power(sim::fault_kind kind) {
  using enum sim::fault_kind;
  return kind == power_loss || kind == blackout || kind == struck || kind == hunted_leader
         || sim::damages_disk(kind);
}

// Requires: `read_roles` has accepted the roles.
std::string idle_setting(const toml::table& file, const std::set<sim::fault_kind>& kinds) {
  const auto at = [](const toml::table& table, const char* key, const char* why) {
    return absl::StrCat("line ", table.get(key)->source().begin.line, ": ", no_effect(key, why));
  };
  for (const auto& [name, node] : *file["role"].as_table()) {
    const toml::table& role = *node.as_table();
    if (!role["disk_damage"].value_or(false)) continue;
    if (!role["faults"].value_or(true)) return at(role, "disk_damage", "the role has no faults");
    if (std::ranges::none_of(kinds, sim::damages_disk))
      return at(role, "disk_damage", "the file's faults have none such as bit-rot");
  }
  if (file.contains("disk") && std::ranges::none_of(kinds, cuts_power))
    return at(file, "disk", "the file's faults cut no power");
  return {};
}

system_file read_system(const toml::table& table, role_settings common) {
  table_reader keys{table, ""};
  system_file read{
      {}, {.time = std::chrono::seconds{10}, .faults = testing::usual_faults, .disk = "ext4"}};
  toml::date date{2020, 1, 1};
  keys.read("time", read.options.time);
  keys.read("faults", read.options.faults);
  keys.read("disk", read.options.disk);
  keys.read_exact("date", date, "a date without quotes, such as 2030-01-01");
  keys.read("known", read.known, "patterns");
  const toml::node* const roles = keys.find("role");
  keys.expect_no_others();
  if (read.options.time.count() < 100 || read.options.time > std::chrono::hours{4})
    refuse_at(*table.get("time"), "time must be from 100 ms to 4 hours");
  if (read.options.disk != "ext4" && read.options.disk != "posix")
    refuse_at(*table.get("disk"), R"(disk must be "ext4" or "posix")");
  if (date.year < 1971 || date.year > 2100)
    refuse_at(*table.get("date"), "date must be from 1971 to 2100");
  if (roles == nullptr) refuse_at(table, "the file has no role: write [role.NAME], and a command");
  common.options.date = std::chrono::year{date.year} / date.month / date.day;
  read.experiment = [all = read_roles(*roles, common)] {
    return all;
  };
  const auto about = testing::system_of_nodes(read.experiment).about;
  for (const std::string& each : read.known) {
    if (const auto made = testing::known_failure::of(each, *about); !made.ok())
      refuse_at(*table.get("known"), std::string{made.status().message()});
  }
  const auto faults = testing::choose_faults(*about, read.options, false);
  if (!faults.ok()) {
    refuse_at(
        table.contains("faults") ? *table.get("faults") : table,
        absl::StrCat("faults: ", faults.status().message()));
  }
  read.idle_setting = idle_setting(table, faults->kinds);
  return read;
}

}  // namespace

absl::StatusOr<system_file> read_system_file(const std::string& path, const debugging& debug) {
  constexpr std::size_t bytes_max = 64U << 10U;
  std::ifstream file{path};
  std::string text(bytes_max + 1, '\0');
  file.read(text.data(), std::ssize(text));
  if (!file.is_open() || file.bad()) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot read '", visible(path), "': ", std::strerror(errno)));
  }
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.size() > bytes_max)
    return absl::InvalidArgumentError(visible(path) + " has more than 64 KiB");
  const auto decoded = decode_text(text);
  if (!decoded.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(visible(path), ", ", decoded.status().message()));
  }
  role_settings common{{}, {}, debug};
  common.options.folder = std::filesystem::absolute(path).parent_path();
  try {
    return read_system(parse_toml(*decoded), std::move(common));
  } catch (const toml::parse_error& wrong) {
    return absl::InvalidArgumentError(
        absl::StrCat(
            visible(path),
            ", line ",
            std::max(1U, wrong.source().begin.line),
            ": ",
            std::string{wrong.description()}));
  }
}

}  // namespace atomix::guest

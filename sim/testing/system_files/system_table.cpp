// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/system_files/system_table.hpp"

#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/guest_role.hpp"
#include "sim/testing/node_system.hpp"
#include "sim/testing/role_conflicts.hpp"
#include "sim/testing/search/known_failures.hpp"
#include "sim/testing/system_files/role_table.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

using role_list = std::vector<testing::experiment::named_role>;

// A container that only tests the others gets no faults, unless its table says so. If all
// containers are such, they are the system too.
void spare_testers(role_list& roles, const toml::table& tables) {
  const auto is_tester = [&tables](const testing::experiment::named_role& role) {
    const role_settings& settings = *testing::guest_in(role.main)->settings();
    return settings.options.container && !tables[role.name]["faults"]
           && !(settings.test_commands.empty() && settings.options.calls.empty());
  };
  const auto is_tested = [&](const testing::experiment::named_role& role) {
    return role.how.faults && !role.how.after_faults && !is_tester(role);
  };
  if (std::ranges::none_of(roles, is_tested)) return;
  for (testing::experiment::named_role& each : roles)
    if (is_tester(each)) each.how.faults = false;
}

testing::experiment read_roles(const toml::node& table, const role_settings& common) {
  std::multimap<toml::source_position, std::string> in_order;
  const table_reader reader{table, "role"};
  const toml::table& tables = reader.all();
  for (const auto& [name, role] : tables)
    in_order.emplace(role.source().begin, name.str());
  if (in_order.empty()) refuse_at(table, "write [role.NAME], such as [role.db]");
  role_list roles;
  std::size_t count = 0;
  for (const auto& [place, name] : in_order) {
    roles.push_back(read_role(name, *tables.get(name), common));
    count += std::min(roles.back().count, sim::user_nodes_max + 1);
    if (count > sim::user_nodes_max)
      refuse_at(*tables.get(name), "an experiment has at most 40 nodes");
  }
  if (const auto conflict = testing::conflict_among(roles))
    refuse_option(*tables.get(conflict->role), conflict->sentence);
  spare_testers(roles, tables);
  testing::experiment all;
  all.without_cluster();
  for (const auto& [name, nodes, main, how] : roles)
    all.nodes(name, nodes, main, how);
  const std::string wrong = all.mistake();
  // A mistake names its role, unless it is one of the whole experiment.
  const auto blamed = std::ranges::find_if(roles, [&wrong](const auto& each) {
    return wrong.starts_with("the role '" + visible(each.name) + "'");
  });
  if (!wrong.empty()) refuse_at(blamed == roles.end() ? table : *tables.get(blamed->name), wrong);
  return all;
}

// A known assertion does not end its run, so the guests need the entries too.
std::shared_ptr<std::vector<testing::known_failure>> share_known_failures(role_settings& common) {
  auto all = std::make_shared<std::vector<testing::known_failure>>();
  common.is_known = [all](const std::string& claim, const std::string& role) {
    return std::ranges::any_of(
        *all, [&](const auto& each) { return each.accepts_assertion(claim, role); });
  };
  return all;
}

// Requires: `read_roles` has accepted the roles.
std::string idle_setting(
    const toml::table& file, const std::set<sim::fault_kind>& kinds, const place_namer& place_of) {
  const auto at = [&place_of](const toml::table& table, const char* key, const char* why) {
    return place_of(*table.get(key)) + ": " + no_effect(key, why);
  };
  for (const auto& [name, node] : *file["role"].as_table()) {
    const toml::table& role = *node.as_table();
    if (!role["disk_damage"].value_or(false)) continue;
    if (!role["faults"].value_or(true)) return at(role, "disk_damage", "the role has no faults");
    if (std::ranges::none_of(kinds, sim::damages_disk))
      return at(role, "disk_damage", "the file's faults have none such as bit-rot");
  }
  if (file.contains("disk") && std::ranges::none_of(kinds, testing::may_cut_power))
    return at(file, "disk", "the file's faults cut no power");
  if (file.contains("clock_skew") && !kinds.contains(sim::fault_kind::clock_jump))
    return at(file, "clock_skew", "the file's faults have no clock-jump");
  if (file.contains("longest_fault") && kinds.empty())
    return at(file, "longest_fault", "the file has no faults");
  return {};
}

std::string identity_of(
    toml::table file, const testing::experiment& all, const std::filesystem::path& folder) {
  std::ostringstream text;
  for (const auto& each : all.roles()) {
    text << each.name << " ";  // the table does not show their order
    const testing::command_options& options = testing::guest_in(each.main)->settings()->options;
    if (options.image.empty()) continue;
    const std::filesystem::path in_cache = std::filesystem::path{options.root}.parent_path();
    file["role"][each.name].as_table()->insert_or_assign("image", in_cache.filename().string());
  }
  text << toml::json_formatter{file, toml::format_flags::allow_unicode_strings};
  const std::string place = (folder / "").lexically_normal().parent_path();
  return absl::StrReplaceAll(text.str(), {{place, "."}});
}

void check_fault_sizes(const toml::table& table, const testing::options& how) {
  const auto check = [&table](const char* key, auto given, auto most, const char* words) {
    if (table.contains(key) && (given.count() <= 0 || given > most))
      refuse_at(*table.get(key), absl::StrCat(key, " must be from 1 ms to ", words));
  };
  check("longest_fault", how.longest_fault, how.time, "the value of time");
  check("clock_skew", how.clock_skew, std::chrono::days{30}, "30 days");
}

system_file read_or_throw(
    const toml::table& table, role_settings common, const place_namer& place_of) {
  table_reader keys{table, ""};
  system_file read{
      {}, {.time = std::chrono::seconds{10}, .faults = testing::usual_faults, .disk = "ext4"}};
  toml::date date{2020, 1, 1};
  keys.read("time", read.options.time);
  keys.read("faults", read.options.faults);
  keys.read("longest_fault", read.options.longest_fault);
  keys.read("clock_skew", read.options.clock_skew);
  keys.read("disk", read.options.disk);
  keys.read_exact("date", date, "a date without quotes, such as 2030-01-01");
  keys.read("known", read.known, "patterns");
  keys.read("sync_after_setup", common.options.sync_after_setup);
  bool awaits_setup = false;
  keys.read("setup_complete", awaits_setup);
  if (table.contains("setup_complete")) common.options.setup_complete = awaits_setup;
  const toml::node* const roles = keys.find("role");
  keys.expect_no_others();
  if (read.options.time.count() < 100 || read.options.time > std::chrono::hours{4})
    refuse_at(*table.get("time"), "time must be from 100 ms to 4 hours");
  check_fault_sizes(table, read.options);
  if (read.options.disk != "ext4" && read.options.disk != "posix")
    refuse_at(*table.get("disk"), R"(disk must be "ext4" or "posix")");
  if (date.year < 1971 || date.year > 2100)
    refuse_at(*table.get("date"), "date must be from 1971 to 2100");
  if (roles == nullptr) refuse_at(table, "the file has no role: write [role.NAME], and a command");
  common.options.date = std::chrono::year{date.year} / date.month / date.day;
  const auto known = share_known_failures(common);
  read.experiment = [all = read_roles(*roles, common)] {
    return all;
  };
  const auto about = testing::system_of_nodes(read.experiment).about;
  for (const std::string& each : read.known) {
    const auto made = testing::known_failure::of(each, *about);
    if (!made.ok()) refuse_at(*table.get("known"), std::string{made.status().message()});
    known->push_back(*made);
  }
  const auto faults = testing::choose_faults(*about, read.options, false);
  if (!faults.ok()) {
    refuse_at(
        table.contains("faults") ? *table.get("faults") : table,
        absl::StrCat("faults: ", faults.status().message()));
  }
  read.idle_setting = idle_setting(table, faults->kinds, place_of);
  read.identity = identity_of(table, read.experiment(), common.options.folder);
  return read;
}

}  // namespace

absl::StatusOr<system_file> read_system_table(
    const toml::table& table,
    const std::string& path,
    const debugging& debug,
    const place_namer& place_of) {
  role_settings common{{}, {}, debug};
  common.options.folder = std::filesystem::absolute(path).parent_path();
  try {
    return read_or_throw(table, std::move(common), place_of);
  } catch (const wrong_setting& wrong) {
    const std::string place = place_of(*wrong.place);
    // A sentence may begin with its key, which the place may name too.
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(wrong.what(), absl::MaxSplits(": ", 1));
    const std::string why = place.ends_with("key " + parts.first) ? parts.second : wrong.what();
    return absl::InvalidArgumentError(absl::StrCat(visible(path), ", ", place, ": ", why));
  }
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/start/node_setup.hpp"

#include "sim/guest/base/directory_alias.hpp"
#include "sim/guest/files/disk_trees.hpp"
#include "sim/guest/ip/name_server.hpp"
#include "sim/guest/kernel/assertion_files.hpp"
#include "sim/guest/kernel/sdk_programs.hpp"
#include "sim/guest/roles/guests.hpp"
#include "sim/guest/roles/output_tail.hpp"
#include "sim/guest/roles/sdk/assertions.hpp"
#include "sim/guest/roles/start/first_files.hpp"
#include "sim/guest/roles/verdicts/guest_judge.hpp"
#include "sim/guest/scheduler/kernel.hpp"
#include "sim/world/engine/time_of_day.hpp"
#include "sim/world/hosts/simulated_host.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>

namespace atomix::guest {

namespace {

constexpr moment first_day = moment{sim::first_time_of_day_ms} * millisecond;

struct prepared_data {
  sim::disk disk{prng{0}};
  preparation told;
};

/// Looks for the violations that any other command of a role can have.
class preparation_output {
 public:
  preparation_output(const role_settings& role, preparation& into) : role_(role), into_(into) {}

  void on_line(output stream, const std::string& line) {
    if (stream == output::assertions) {
      into_.assertions.insert(line);
      const sdk_message said = read_sdk_message(line);
      if (!said.failure.empty()) fail(said.claim, said.failure, {});
      return;
    }
    if (stream != output::redirected_errors) tail_.add(line);
    if (stream != output::redirected_errors && role_.never.is_in(line))
      fail(never_check, "a line matches the pattern never", place_of_line(line));
    reader_.add(line, 0);
    if (const auto report = reader_.take_sanitizer_report())
      fail(crash_check, "a sanitizer reports:" + report->text(), place_of_report(*report));
  }
  void on_crash(const std::string& text) { fail(crash_check, text, place_of_signal(text)); }
  void on_exit(int code) {
    if (const auto panic = reader_.take_panic(code))
      fail(crash_check, "a panic has ended a process:" + panic->text(), place_of_report(*panic));
  }
  [[nodiscard]] std::string text() const { return tail_.text(); }

 private:
  void fail(const std::string& claim, const std::string& sentence, failure_place place) {
    if (into_.violation) return;
    into_.violation = {claim, absl::StrCat("in prepare, ", sentence, text()), std::move(place)};
  }

  const role_settings& role_;
  preparation& into_;
  output_tail tail_;
  report_reader reader_;
};

// Returns why the command has failed. It runs outside of any run, with a time of its own.
// No other host answers it.
std::string run_preparation(const role_settings& role, kernel_setup setup, prepared_data& into) {
  sim::disk& disk = into.disk;
  const moment day_ahead = first_day + shift_of_date(role) - 3600 * second;
  constexpr moment timeout = 600 * second;
  moment now = 0;
  preparation_output printed{role, into.told};
  name_server names{*setup.network};
  shared_disks shared{prng{0}, sim::disk_model::ext4};
  setup.shared = &shared;
  setup.disk_calls = setup.disk = &disk;
  setup.scratch = std::make_shared<sim::disk>(prng{0});
  load_temporary_and_shared_files(setup);
  setup.rng = prng{number_of_path(setup.host_name)};
  setup.monotonic = [&now] {
    return now;
  };
  setup.day_ahead = [day_ahead] {
    return day_ahead;
  };
  setup.on_line = std::bind_front(&preparation_output::on_line, &printed);
  setup.on_crash = std::bind_front(&preparation_output::on_crash, &printed);
  setup.on_exit = std::bind_front(&preparation_output::on_exit, &printed);
  setup.show_call = nullptr;
  setup.has_input = false;
  kernel alone{std::move(setup)};
  for (moment next = 0; !alone.status() && next < timeout; disk.complete_syncs()) {
    now = next;
    next = alone.run();
  }
  if (into.told.violation || alone.status() == 0) return {};
  return (alone.status() ? words_of_status(*alone.status())
                         : "has not ended after 10 simulated minutes")
         + printed.text();
}

absl::StatusOr<std::unique_ptr<prepared_data>> make_data(
    const role_settings& role, kernel_setup setup) {
  const std::string subject = "the data of " + setup.host_name + " cannot be prepared: ";
  auto made = std::make_unique<prepared_data>();
  try {
    load_first_files(role, setup, made->disk);
    setup.command = role.options.prepare;
    const std::string wrong =
        setup.command.empty() ? "" : run_preparation(role, std::move(setup), *made);
    if (!wrong.empty()) return absl::InvalidArgumentError(subject + "its command " + wrong);
  } catch (const spinning_guest& where) {
    return absl::InvalidArgumentError(
        subject + "its command has exceeded the cpu_limit in " + where.what());
  } catch (const std::runtime_error& wrong) {
    return absl::InvalidArgumentError(subject + wrong.what());
  }
  return made;
}

// A container gets no variable whose name its programs may use for something else.
std::vector<std::string> variables_of(
    const role_settings& role,
    const std::vector<sim::user_node>& nodes,
    std::size_t node,
    const kernel_setup& setup) {
  std::map<std::string, std::string> variables{
      {"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
      {"HOME", role.home},
      {"ANTITHESIS_SDK_LOCAL_OUTPUT", path_of_assertions},
      {"ANTITHESIS_OUTPUT_DIR", directory_of_assertions},
      {"HOSTNAME", setup.host_name}};
  if (std::ranges::any_of(nodes, [](const auto& each) { return !each.test_commands.empty(); }))
    variables["ANTITHESIS_STOP_FAULTS"] = path_of_stop_faults;
  if (!role.options.container) {
    const host_addresses own = address_book{names_of(nodes)}.addresses_of(node);
    const auto first = std::ranges::find(nodes, nodes[node].role, &sim::user_node::role);
    variables.insert(
        {{"PWD", setup.working_directory},
         {"LANG", "C.UTF-8"},
         {"TZ", "UTC"},
         {"TERM", "dumb"},
         {"NODE", nodes[node].name},
         {"INDEX", absl::StrCat(node + 1 - to_size(first - nodes.begin()))},
         {"ADDRESS", own.v4.text()},
         {"ADDRESS6", own.v6.text()}});
    for (const sim::user_node& each : nodes) {
      std::string& hosts =
          variables["HOSTS_" + absl::StrReplaceAll(each.role, {{"-", "_"}, {".", "_"}})];
      absl::StrAppend(&hosts, hosts.empty() ? "" : " ", each.name);
    }
    if (role.options.user.empty()) variables["USER"] = "guest";
    if (!role.options.root.empty()) variables["FOLDER"] = alias_of_directory;
  }
  for (const auto& [name, text] : role.options.environment)
    variables[name] = text;
  std::vector<std::string> all;
  all.reserve(variables.size());
  for (const auto& [name, text] : variables)
    all.push_back(absl::StrCat(name, "=", text));
  return all;
}

// Without a user of its own, a role owns all files of its root.
void add_files_to(kernel_setup& setup, const role_settings& role) {
  const testing::command_options& options = role.options;
  host_view& view = setup.view;
  view = {options.folder, role.debug.outputs, options.show, options.root};
  view.owner_of_binds = role.user.owner();
  if (!options.root.empty() && options.user.empty()) view.owner_of_root = role.user.owner();
  if (!options.root.empty() && !options.user.empty())
    view.rights = role.rights != nullptr ? role.rights : std::make_shared<const rights_table>();
  setup.is_root_writable = !options.root.empty() && !options.read_only;
  setup.volumes.append_range(options.volumes);
  for (const auto& [path, mount] : options.mounts) {
    setup.mounts[path] = {!mount.bind.empty(), mount.shared, mount.tmpfs, !mount.read_only};
    if (!mount.bind.empty()) view.binds[path] = mount.bind;
  }
}

// Equal for nodes whose first data is the same.
std::string key_of_data(const role_settings& role, const kernel_setup& setup) {
  const testing::command_options& options = role.options;
  std::vector<std::string> parts{
      options.prepare,
      options.never,
      options.data,
      options.folder,
      options.root,
      options.user,
      setup.working_directory,
      absl::StrCat(shift_of_date(role), " ", options.read_only, " ", setup.network->host())};
  parts.append_range(setup.volumes);
  parts.append_range(setup.environment);
  for (const auto& [path, mount] : options.mounts)
    parts.append_range(std::array{path, mount.bind, mount.shared});
  return absl::StrJoin(parts, "\n");
}

}  // namespace

std::vector<named_host> names_of(const std::vector<sim::user_node>& nodes) {
  std::vector<named_host> all;
  all.reserve(nodes.size());
  for (const sim::user_node& each : nodes)
    all.push_back({each.name, each.aliases, each.addresses});
  return all;
}

kernel_setup setup_of(
    const role_settings& role, const std::vector<sim::user_node>& nodes, std::size_t node) {
  constexpr rlim_t open_files_of_containers = 65'536;
  const testing::command_options& options = role.options;
  kernel_setup setup;
  setup.host_name = options.hostname.empty() ? nodes[node].name : options.hostname;
  setup.working_directory =
      role.working_directory.empty() ? alias_of_directory : role.working_directory;
  setup.environment = variables_of(role, nodes, node, setup);
  setup.command = role.command;
  setup.has_shell = role.has_shell;
  add_files_to(setup, role);
  setup.has_input = !options.calls.empty() || options.open_input;
  setup.cpu_limit = options.cpu_limit;
  setup.user = role.user;
  setup.has_users_of_root = role.has_users_of_root;
  setup.is_container = options.container;
  if (options.container) setup.open_files = open_files_of_containers;
  if (options.open_files != 0) setup.open_files = options.open_files;
  return setup;
}

moment shift_of_date(const role_settings& role) {
  return role.options.date
             ? std::chrono::nanoseconds{role.options.date->time_since_epoch()}.count() - first_day
             : 0;
}

absl::StatusOr<preparation> install_data(
    const role_settings& role,
    const std::vector<sim::user_node>& nodes,
    std::size_t node,
    sim::disk& disk) {
  static std::mutex guard;
  static std::map<std::string, std::unique_ptr<prepared_data>> prepared;
  kernel_setup setup = setup_of(role, nodes, node);
  const address_book hosts{names_of(nodes)};
  ip_stack alone{node, hosts, [](const packet&) {}};
  setup.network = &alone;
  const std::string key = key_of_data(role, setup);
  const std::lock_guard lock{guard};
  if (!prepared.contains(key)) {
    auto made = make_data(role, std::move(setup));
    if (!made.ok()) return made.status();
    prepared[key] = *std::move(made);
  }
  prepared_data& data = *prepared[key];
  if (!role.options.root.empty()) {
    disk.remove_directory(sim::node_directory).IgnoreError();
    sim::file_attributes& top = *disk.facts_of("/").value().attributes;
    const std::uint64_t number = top.number;
    top = *data.disk.facts_of("/").value().attributes;
    top.number = number;
  }
  for (const std::string& name : data.disk.list("/").value_or(std::vector<std::string>{}))
    copy_tree(data.disk, disk, "/" + name);
  disk.sync_directory("/").IgnoreError();
  disk.complete_syncs();
  return data.told;
}

absl::Status prepare_data(
    const role_settings& role, const std::vector<sim::user_node>& nodes, std::size_t node) {
  sim::disk unused{prng{0}};
  return install_data(role, nodes, node, unused).status();
}

bool is_missing_command(int status) {
  constexpr int cannot_execute = 126;
  constexpr int not_found = 127;
  return WIFEXITED(status)
         && (WEXITSTATUS(status) == cannot_execute || WEXITSTATUS(status) == not_found);
}

std::string name_of_signal(int signal) {
  const char* const name = ::sigabbrev_np(signal);
  return name == nullptr ? absl::StrCat("signal ", signal) : absl::StrCat("SIG", name);
}

std::string words_of_status(int status) {
  return WIFEXITED(status) ? absl::StrCat("exits with code ", WEXITSTATUS(status))
                           : "is ended by " + name_of_signal(WTERMSIG(status));
}

}  // namespace atomix::guest

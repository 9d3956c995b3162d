// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/node_setup.hpp"

#include "sim/guest/base/directory_alias.hpp"
#include "sim/guest/base/root_path.hpp"
#include "sim/guest/ip/name_server.hpp"
#include "sim/guest/kernel/assertion_files.hpp"
#include "sim/guest/roles/assertions.hpp"
#include "sim/guest/roles/guest_judge.hpp"
#include "sim/guest/roles/guests.hpp"
#include "sim/guest/roles/output_tail.hpp"
#include "sim/guest/scheduler/kernel.hpp"
#include "sim/world/engine/time_of_day.hpp"
#include "sim/world/hosts/simulated_host.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <system_error>

namespace atomix::guest {

namespace {

constexpr moment first_day = moment{sim::first_time_of_day_ms} * millisecond;

void store_file(
    sim::disk& to,
    const std::string& path,
    sim::file_attributes attributes,
    const std::optional<std::string>& content) {
  attributes.number = 0;
  to.set_next_attributes(std::move(attributes));
  if (!content) return to.make_directory(path).IgnoreError();
  const auto file = to.open(path, raft::open_mode::create);
  if (file.ok() && (*file)->write(0, *content).ok()) (*file)->sync().IgnoreError();
}

// NOLINTNEXTLINE(misc-no-recursion): the length of a path bounds it
void copy_tree(sim::disk& from, sim::disk& to, const std::string& path) {
  const sim::file_facts facts = from.facts_of(path).value();
  if (!facts.is_directory) {
    return store_file(
        to,
        path,
        *facts.attributes,
        from.open(path, raft::open_mode::existing).value()->read(0, facts.size).value());
  }
  store_file(to, path, *facts.attributes, std::nullopt);
  for (const std::string& name : from.list(path).value_or(std::vector<std::string>{}))
    copy_tree(from, to, child_of(path, name));
  to.sync_directory(path).IgnoreError();
}

// These two throw `filesystem_error`.
std::string content_of(const std::filesystem::directory_entry& entry) {
  constexpr std::uintmax_t bytes_max = std::uintmax_t{8} << 30U;  // a sparse file may be far larger
  if (entry.file_size() > bytes_max) {
    throw std::filesystem::filesystem_error{
        "a simulated disk takes no file of more than 8 GiB",
        entry,
        std::make_error_code(std::errc::file_too_large)};
  }
  std::string bytes(entry.file_size(), '\0');
  std::ifstream file{entry.path(), std::ios::binary};
  if (file.read(bytes.data(), std::ssize(bytes))) return bytes;
  throw std::filesystem::filesystem_error{"cannot read", entry, {errno, std::generic_category()}};
}

// A root may have sockets and devices, which are left out.
void load_entry(
    const std::filesystem::directory_entry& from, sim::disk& to, const std::string& path) {
  const auto rights = static_cast<std::uint32_t>(from.symlink_status().permissions());
  sim::file_attributes attributes{0, (rights & ACCESSPERMS) | S_IRUSR | S_IWUSR};
  std::optional<std::string> content;
  if (from.is_symlink()) {
    attributes.target = std::filesystem::read_symlink(from);
    content.emplace();
  } else if (from.is_other()) {
    return;
  } else if (!from.is_directory()) {
    content = content_of(from);
  }
  store_file(to, path, attributes, content);
}

// The order of the host's directories must not decide the numbers of the files.
void load_tree(const std::filesystem::path& directory, sim::disk& to, const std::string& path) {
  const std::set<std::filesystem::directory_entry> sorted(
      std::filesystem::recursive_directory_iterator{directory}, {});
  for (const std::filesystem::directory_entry& each : sorted)
    load_entry(each, to, child_of(path, each.path().lexically_relative(directory).string()));
}

// As in a container, a writable directory begins with the files that the root has there.
void make_writable_directory(const std::string& root, const std::string& path, sim::disk& on) {
  for (std::size_t end = 0; (end = path.find('/', end + 1)) != std::string::npos;)
    on.make_directory(path.substr(0, end)).IgnoreError();
  if (root.empty() || resolve_in_root(root, path) != path
      || !std::filesystem::is_directory(root + path))
    return on.make_directory(path).IgnoreError();
  load_entry(std::filesystem::directory_entry{root + path}, on, path);
  load_tree(root + path, on, path);
}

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
      if (const auto failed = failure_in(line)) fail(failed->first, failed->second, {});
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
  const auto own = std::ranges::find(setup.hosts, setup.host_name) - setup.hosts.begin();
  ip_stack network{to_size(own), setup.hosts.size(), [](const packet&) {}};
  name_server names{network, setup.hosts};
  setup.network = &network;
  setup.disk_calls = setup.disk = &disk;
  setup.scratch = std::make_shared<sim::disk>(prng{0});
  copy_temporary_files(role, *setup.scratch);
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
    for (const std::string& volume : setup.volumes)
      make_writable_directory(role.options.root, volume, made->disk);
    if (!role.options.data.empty()) load_tree(role.options.data, made->disk, data_directory);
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

}  // namespace

kernel_setup setup_of(
    const role_settings& role, const std::vector<sim::user_node>& nodes, std::size_t node) {
  const testing::command_options& options = role.options;
  kernel_setup setup;
  setup.host_name = nodes[node].name;
  setup.working_directory =
      role.working_directory.empty() ? alias_of_directory : role.working_directory;
  std::map<std::string, std::string> variables{
      {"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
      {"HOME", "/tmp"},
      {"PWD", setup.working_directory},
      {"USER", "guest"},
      {"LANG", "C.UTF-8"},
      {"TZ", "UTC"},
      {"TERM", "dumb"},
      {"ANTITHESIS_SDK_LOCAL_OUTPUT", path_of_assertions},
      {"ANTITHESIS_OUTPUT_DIR", directory_of_assertions},
      {"HOSTNAME", setup.host_name},
      {"NODE", setup.host_name},
      {"INDEX", setup.host_name.substr(nodes[node].role.size())},
      {"ADDRESS", ip_address::of_host(node, false).text()},
      {"ADDRESS6", ip_address::of_host(node, true).text()}};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    std::string& hosts = variables["HOSTS_" + absl::StrReplaceAll(nodes[i].role, {{"-", "_"}})];
    absl::StrAppend(&hosts, hosts.empty() ? "" : " ", nodes[i].name);
    setup.hosts.push_back(nodes[i].name);
  }
  if (!options.root.empty()) variables["FOLDER"] = alias_of_directory;
  for (const auto& [name, text] : options.environment)
    variables[name] = text;
  for (const auto& [name, text] : variables)
    setup.environment.push_back(absl::StrCat(name, "=", text));
  setup.command = role.command;
  setup.has_shell = role.has_shell;
  setup.view = {options.folder, role.debug.outputs, options.show, options.root};
  setup.volumes.insert(setup.volumes.end(), options.volumes.begin(), options.volumes.end());
  setup.has_input = !options.calls.empty();
  setup.cpu_limit = options.cpu_limit;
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
  const testing::command_options& options = role.options;
  const std::string key = absl::StrJoin(
      {options.prepare,
       options.never,
       options.data,
       options.folder,
       options.root,
       absl::StrJoin(setup.volumes, ":"),
       absl::StrCat(shift_of_date(role)),
       absl::StrJoin(setup.environment, "\n")},
      "\n");
  const std::lock_guard lock{guard};
  if (!prepared.contains(key)) {
    auto made = make_data(role, std::move(setup));
    if (!made.ok()) return made.status();
    prepared[key] = *std::move(made);
  }
  prepared_data& data = *prepared[key];
  for (const std::string& name : data.disk.list("/").value_or(std::vector<std::string>{}))
    copy_tree(data.disk, disk, "/" + name);
  disk.sync_directory("/").IgnoreError();
  disk.complete_syncs();
  return data.told;
}

void copy_temporary_files(const role_settings& role, sim::disk& scratch) {
  if (role.options.root.empty() || scratch.facts_of("/run")) return;
  try {
    for (const char* path : {"/run", "/tmp", "/var/tmp"})
      make_writable_directory(role.options.root, path, scratch);
  } catch (const std::filesystem::filesystem_error& wrong) {
    throw tracing_error{wrong.what()};
  }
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

std::string words_of_status(int status) {
  if (WIFEXITED(status)) return absl::StrCat("exits with code ", WEXITSTATUS(status));
  const char* const name = ::sigabbrev_np(WTERMSIG(status));
  return name == nullptr ? absl::StrCat("is ended by signal ", WTERMSIG(status))
                         : absl::StrCat("is ended by SIG", name);
}

}  // namespace atomix::guest

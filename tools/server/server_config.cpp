// SPDX-License-Identifier: Apache-2.0
#include "tools/server/server_config.hpp"

#include "actors/base/byte_order_mark.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <map>

#include "tools/cli/arguments.hpp"
#include "tools/cli/strict_arguments.hpp"
#include "tools/server/config_file.hpp"
#include "tools/server/invisible_text.hpp"

namespace atomix::tools {
namespace {

// --election-timeout is also ATOMIX_ELECTION_TIMEOUT.
void name_environment(CLI::App& command) {
  for (CLI::Option* option : command.get_options()) {
    if (!is_setting(*option)) continue;
    std::string name = absl::StrReplaceAll(bare_name(*option), {{"-", "_"}});
    absl::AsciiStrToUpper(&name);
    option->envname(absl::StrCat("ATOMIX_", name));
  }
}

// `lines` has the options that the file has given so far.
absl::Status apply_entry(
    CLI::App& command,
    server_arguments& a,
    const config_entry& entry,
    std::map<std::string, std::size_t>& lines) {
  const auto error = [&](const std::string& what) {
    return absl::InvalidArgumentError(
        absl::StrCat("'", entry.key, "' in '", a.config, "', line ", entry.line, ", ", what));
  };
  // INI files are not particular about them.
  const std::string name = absl::StrReplaceAll(absl::AsciiStrToLower(entry.key), {{"_", "-"}});
  CLI::Option* option = command.get_option_no_throw("--" + name);
  if (option == nullptr || !is_setting(*option))
    return error("is no option; see atomix server --help.");
  if (const auto [first, is_new] = lines.emplace(name, entry.line); !is_new) {
    return error(
        absl::StrCat("was given in line ", first->second, " already. Remove one of them."));
  }
  if (entry.is_array && name != "cluster" && name != "join") return error("takes only one value.");
  // --print-config writes "" for a mode that is not set.
  if (option->count() > 0 || (name == "tls" && entry.value.empty())) return absl::OkStatus();
  try {
    option->add_result(entry.value);
    option->run_callback();
  } catch (const CLI::Error& refusal) {
    return error(absl::StrCat("has a wrong value: ", refusal.what()));
  }
  a.from_file[bare_name(*option)] = a.config;
  return absl::OkStatus();
}

void add_monitoring(CLI::App& command, server_settings& a) {
  command
      .add_option(
          "--admin",
          a.admin,
          "Serve health checks, metrics and a web page; a port alone means loopback.\n"
          "Elsewhere, and with https:// in front, the page needs a client certificate")
      ->type_name("HOST:PORT");
  add_choice<log_format>(
      command,
      "--log-format",
      a.logs,
      {{"text", log_format::text}, {"json", log_format::json}},
      "Lines of the log: text or json")
      ->type_name("FORMAT");
  add_duration(
      command,
      "--slow-request",
      a.options.slow_request,
      "Log requests that take longer, with where the time went; 0: none");
}

}  // namespace

std::string bare_name(const CLI::Option& option) {
  return option.get_lnames().empty() ? std::string{} : option.get_lnames().front();
}

bool is_setting(const CLI::Option& option) {
  const std::string name = bare_name(option);
  return !name.empty() && name != "help" && name != "config" && name != "print-config";
}

void add_server_options(CLI::App& command, server_arguments& a) {
  command.add_option("--id", a.options.name, "Name of this member, one of the cluster's")
      ->type_name("NAME");
  command
      .add_option(
          "--cluster",
          a.members,
          "The members of a new cluster, the same on each: n1=HOST:PORT,n2=HOST:PORT,... Later it\n"
          "tells only where they have moved: the cluster knows its members")
      ->type_name("MEMBERS");
  command
      .add_option(
          "--join",
          a.join,
          "Join the cluster of these members, HOST:PORT,..., with an empty data directory")
      ->type_name("SERVERS");
  command
      .add_option("--replace", a.options.replace, "With --join: take the place of a dead member")
      ->type_name("NAME");
  command.add_flag(
      "--no-new-cluster",
      a.options.no_new_cluster,
      "With an empty data directory, wait for the other members; never found a cluster.\n"
      "Set it once the cluster exists");
  command.add_flag(
      "--machine-thread",
      a.options.machine_thread,
      "Apply calls on a thread of their own, so that one very slow call causes no election.\n"
      "For collections with millions of elements; it costs throughput");
  command
      .add_option(
          "--address", a.options.address, "Where others reach this member, if not in --cluster")
      ->type_name("HOST:PORT");
  command.add_option("--data", a.options.directory, "Data directory; made if absent")
      ->type_name("DIR");
  command
      .add_option("--listen", a.options.listen, "Where to listen, if not at this member's address")
      ->type_name("HOST:PORT");
  command
      .add_option(
          "--cluster-name",
          a.options.cluster,
          "Name of the cluster; members and clients of others are refused")
      ->type_name("NAME")
      ->capture_default_str();
  add_duration(
      command,
      "--election-timeout",
      a.options.election_timeout,
      "Time without a leader after which a member starts an election");
  add_duration(command, "--heartbeat", a.options.heartbeat, "Interval of the leader's heartbeats");
  add_size(command, "--segment-size", a.options.segment_bytes, "Size of a segment of the log");
  command.add_flag(
      "--no-sync", a.no_sync, "Do not wait for the disk: a power cut loses acknowledged writes");
  add_tls(command, a.options.tls);
  command
      .add_option(
          "--tls-shared-name",
          a.options.tls.shared_name,
          "A certificate with this name is good for any member: one certificate for all")
      ->type_name("NAME");
  add_monitoring(command, a);
  command.add_option("--config", a.config, "TOML or INI file with these options, without dashes")
      ->type_name("FILE")
      ->envname("ATOMIX_CONFIG");
  command.add_flag(
      "--print-config", a.print_config, "Print all options with their origin, and end");
  name_environment(command);
}

// Not CLI11's own reading, which puts the file before the environment.
absl::Status apply_config(CLI::App& command, server_arguments& a, const std::string& text) {
  const std::string plain = without_byte_order_mark(text);
  if (const auto found = find_invisible(plain)) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", a.config, "', ", *found, " Type a plain space, or nothing."));
  }
  const auto entries = read_config_entries(plain);
  if (!entries.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("In '", a.config, "', ", entries.status().message()));
  }
  std::map<std::string, std::size_t> lines;
  for (const config_entry& entry : *entries)
    if (auto status = apply_entry(command, a, entry, lines); !status.ok()) return status;
  return absl::OkStatus();
}

}  // namespace atomix::tools

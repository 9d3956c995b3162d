// SPDX-License-Identifier: Apache-2.0
#include "server/server_config.hpp"

#include "actors/config/settings_file.hpp"
#include "command_line/strict_arguments.hpp"
#include "command_line/unit_options.hpp"
#include "server/shared_options.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <map>

namespace atomix::server {
namespace {

// Gives each setting its variable: --election-timeout gets ATOMIX_ELECTION_TIMEOUT.
void name_environment(CLI::App& command) {
  for (CLI::Option* option : command.get_options()) {
    if (!is_setting(*option)) continue;
    std::string name = absl::StrReplaceAll(bare_name(*option), {{"-", "_"}});
    absl::AsciiStrToUpper(&name);
    option->envname(absl::StrCat("ATOMIX_", name));
  }
}

absl::Status apply_setting(
    CLI::App& command, server_arguments& a, const std::string& name, const std::string& value) {
  CLI::Option* option = command.get_option_no_throw("--" + name);
  if (option == nullptr || !is_setting(*option)) return absl::NotFoundError(name);
  if (option->count() > 0) return absl::OkStatus();
  try {
    option->add_result(value);
    option->run_callback();
  } catch (const CLI::Error& refusal) {
    return absl::InvalidArgumentError(refusal.what());
  }
  a.from_file[bare_name(*option)] = a.config;
  return absl::OkStatus();
}

void add_kind_and_storage(CLI::App& command, replica_options& o) {
  add_kind(command, "--kind", o.kind);
  command
      .add_option(
          "--quorum-hint",
          o.quorum_hint,
          "Keep so many voters, and replace dead ones by spares; 0: no balancing. Counts when all "
          "members have the same")
      ->capture_default_str();
  command
      .add_option(
          "--backup-count",
          o.backup_count,
          "With --quorum-hint: keep so many passive members; all others are reserves")
      ->capture_default_str();
  add_duration(
      command,
      "--replace-after",
      o.replace_after,
      "With balancing: replace a voter that was silent, or took no entries, for so long");
  add_choice<storage_kind>(
      command,
      "--storage",
      o.storage,
      {{"disk", storage_kind::disk}, {"memory", storage_kind::memory}},
      "disk, or memory: without --data, and empty at each start")
      ->type_name("WHERE");
  command.add_flag(
      "--new-cluster",
      o.new_cluster,
      "With an empty data directory, create a cluster without atomix init. At the first start "
      "only");
}

void add_monitoring(CLI::App& command, server_settings& a) {
  command
      .add_option(
          "--admin",
          a.options.admin,
          "Serve health checks, metrics and a web page; a port alone means loopback.\n"
          "Elsewhere, and with https:// in front, the page needs a client certificate")
      ->type_name("HOST:PORT");
  command.add_flag(
      "--admin-local-page",
      a.options.admin_local_page,
      "Without TLS, show the page to this machine also if --admin is not on loopback");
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

void add_member_tls(CLI::App& command, tls_options& tls) {
  add_tls(command, tls);
  command
      .add_option(
          "--tls-shared-name",
          tls.shared_name,
          "A certificate with this name is good for any member: one certificate for all")
      ->type_name("NAME");
}

void add_etcd(CLI::App& command, server_settings& a) {
  command
      .add_option(
          "--etcd-listen",
          a.etcd.listen,
          "Serve etcd's v3 API, by gRPC and JSON; a port alone means loopback")
      ->type_name("HOST:PORT");
  command
      .add_option(
          "--etcd-advertise",
          a.etcd.advertise,
          "Where etcd's clients reach this member, if not at --etcd-listen")
      ->type_name("URL");
  add_choice<etcd::client_certificates>(
      command,
      "--etcd-client-certs",
      a.etcd.certificates,
      {{"required", etcd::client_certificates::required},
       {"optional", etcd::client_certificates::optional},
       {"none", etcd::client_certificates::none}},
      "With TLS: required; optional: a certificate or a password;\n"
      "none: everybody is admitted until there is an access rule or a password")
      ->type_name("MODE");
  etcd::service_limits& limits = a.etcd.limits;
  add_size(
      command, "--etcd-max-request-bytes", limits.request_bytes, "Size of a write, up to 4MiB");
  read_number_strictly(
      *command
           .add_option(
               "--etcd-max-txn-ops",
               limits.txn_ops,
               "Conditions of a transaction, and operations of a branch, up to 4096")
           ->capture_default_str());
  add_duration(
      command,
      "--etcd-progress-interval",
      limits.progress_interval,
      "Time between the progress notices of a watcher that asks for them");
}

void add_cluster_names(CLI::App& command, replica_options& options) {
  command
      .add_option(
          "--cluster-name",
          options.cluster,
          "Name of the cluster; members and clients of others are refused")
      ->type_name("NAME")
      ->capture_default_str();
  command
      .add_option(
          "--cluster-alias",
          options.cluster_alias,
          "A second name for clients; members with another alias are refused")
      ->type_name("NAME");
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
      "With an empty data directory, wait for atomix init or the other members, also on loopback");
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
  add_cluster_names(command, a.options);
  add_duration(
      command,
      "--election-timeout",
      a.options.election_timeout,
      "Time without a leader after which a member starts an election");
  add_duration(command, "--heartbeat", a.options.heartbeat, "Interval of the leader's heartbeats");
  add_size(command, "--segment-size", a.options.segment_bytes, "Size of a segment of the log");
  add_duration(
      command,
      "--scrub-interval",
      a.options.scrub_interval,
      "Pause between two passes that read all files again, to find damage; 0: none");
  command.add_flag(
      "--no-sync", a.no_sync, "Do not wait for the disk: a power cut loses acknowledged writes");
  add_member_tls(command, a.options.tls);
  command.add_flag(
      "--insecure",
      a.options.insecure,
      "Listen on addresses other than loopback without TLS, or with --tls allow.\n"
      "Whoever reaches them can read, change and delete all data");
  add_kind_and_storage(command, a.options);
  add_monitoring(command, a);
  add_etcd(command, a);
  command.add_option("--config", a.config, "TOML or INI file with these options, without dashes")
      ->type_name("FILE")
      ->envname("ATOMIX_CONFIG");
  command.add_flag(
      "--print-config", a.print_config, "Print all options with their origin, and end");
  name_environment(command);
}

// CLI11's own parser is not used, because it ranks the file above the environment.
absl::Status apply_config(CLI::App& command, server_arguments& a, const std::string& text) {
  const auto take = [&](const std::string& name, const std::string& value) {
    return apply_setting(command, a, name, value);
  };
  return for_each_setting(text, a.config, take);
}

}  // namespace atomix::server

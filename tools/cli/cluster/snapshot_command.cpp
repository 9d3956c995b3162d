// SPDX-License-Identifier: Apache-2.0
// `atomix snapshot take`, `save FILE`, `inspect FILE` and `restore FILE --data DIR`.
#include "actors/admin/server_requests.hpp"
#include "actors/assembly/snapshot_backup.hpp"
#include "actors/base/escaped_text.hpp"
#include "actors/base/name_check.hpp"
#include "actors/config/quantities.hpp"
#include "actors/recovery.hpp"
#include "actors/rules/missing_features.hpp"
#include "actors/rules/releases.hpp"
#include "actors/rules/replica_start.hpp"

#include "net/address.hpp"
#include "resources/access/machine.hpp"
#include "resources/host/machine_registry.hpp"

#include "raft/storage/files/posix_file_system.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>
#include <absl/time/time.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/cluster/backup.hpp"
#include "tools/cli/cluster/start_commands.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/import/snapshot_source.hpp"

namespace atomix::tools::snapshot_command {
namespace {

struct inspect_arguments {
  std::string file;
  output_format output = output_format::table;
};

// A backup is read twice, so a pipe would look damaged. Returns the exit code of a refusal.
std::optional<int> refuse_unless_plain_file(const std::string& path) {
  std::error_code ignored;
  const auto type = std::filesystem::status(path, ignored).type();
  const bool is_missing = type == std::filesystem::file_type::not_found;
  if (type == std::filesystem::file_type::fifo || (is_missing && path == "-")) {
    return refuse_usage(
        absl::Substitute(
            "A backup cannot be read from a pipe ($0): write it to a file, and name that.", path));
  }
  if (etcd_import::is_snapshot_file(path)) {
    return fail(
        absl::StrCat(
            path,
            " is a snapshot of etcd, not a backup of Atomix. Start a new cluster, and copy its "
            "keys "
            "with `atomix store import etcd FILE`."));
  }
  std::string magic(2, '\0');
  if (type == std::filesystem::file_type::regular) std::ifstream{path}.read(magic.data(), 2);
  if (magic != "\x1f\x8b") return std::nullopt;
  return fail(absl::StrCat(path, " is compressed: unpack it with gunzip first."));
}

std::vector<std::string> missing_in(const raft::log_start& backup) {
  return actors::missing_features(
      backup.members, resources::access::with_rules(resources::builtin_machines()));
}

// Returns a note on the backup's access rules; empty if it has none.
std::string note_on_rules(const resources::access::rules& rules) {
  if (!rules.are_on()) return {};
  std::vector<std::string> administrators;
  for (const auto& [principal, granted] : rules.by_principal)
    if (rules.is_administrator(principal)) administrators.push_back(principal);
  return absl::Substitute(
      "The backup has access rules, so a server without TLS admits nobody. Administrators need a "
      "certificate for '$0'. To do without the rules, restore it with --drop-rules.",
      absl::StrJoin(administrators, "' or '"));
}

// A backup holds no time of day, so its date is that of the file.
std::string date_of(const std::string& path) {
  std::error_code ignored;
  const auto written =
      std::chrono::file_clock::to_sys(std::filesystem::last_write_time(path, ignored));
  return absl::FormatTime(
      "%Y-%m-%dT%H:%M:%SZ",
      absl::FromTimeT(std::chrono::system_clock::to_time_t(written)),
      absl::UTCTimeZone());
}

int inspect(const inspect_arguments& a) {
  if (const auto code = refuse_unless_plain_file(a.file)) return *code;
  const auto files = raft::posix_file_system(raft::file_access::read);
  const auto found = actors::inspect_snapshot(*files, a.file);
  if (!found.ok()) return fail(found.status());
  std::uint64_t resources = 0;
  for (const auto& [type, count] : found->resources)
    resources += count;
  std::vector<std::string> members;
  for (const auto& [id, facts] : found->start.members.members)
    members.push_back(facts.name);
  std::vector<record> lines{
      {{"index", found->start.id.index.value()},
       {"term", found->start.id.term.value()},
       {"bytes", found->bytes},
       {"sessions", found->sessions},
       {"resources", resources},
       {"members", absl::StrJoin(members, ",")},
       {"cluster", found->start.members.cluster}}};
  const std::string date = date_of(a.file);
  const std::string version = actors::oldest_release_with(found->start.members.features);
  const bool is_json = a.output == output_format::json;
  const std::string& name = found->start.cluster_name;
  if (is_json) lines[0].insert(lines[0].end(), {{"modified", date}, {"needs_version", version}});
  if (is_json && !name.empty()) lines[0].push_back({"cluster_name", name});
  print_table(a.output, keys_of(lines.front()), lines);
  if (!is_json) {
    say(absl::StrCat(
        "The file was last written at ", date, ". It needs version ", version, " or later."));
    if (!name.empty()) say(absl::StrCat("It is from the cluster '", actors::escaped(name), "'."));
  }
  if (found->rules.are_on()) say(note_on_rules(found->rules));
  if (const auto missing = missing_in(found->start); !missing.empty()) {
    say(missing_features_text(missing)
        + " Only a program that has it can run the restored member.");
  }
  return exit_ok;
}

// Returns what is wrong with the options; empty if nothing is.
std::string complaint_about(const restore_options& a) {
  if (const auto address = net::parse_address(a.address); !address.ok())
    return absl::StrCat("--address: ", address.status().message());
  if (actors::is_wildcard(a.address)) {
    return "--address: name the address where other machines reach this member, not all "
           "interfaces.";
  }
  if (a.name.empty() || a.name.find_first_of(",=") != std::string::npos)
    return "--id: a name must not be empty, and must not contain a comma or an equals sign.";
  if (a.directory.empty()) return "--data: the directory needs a name.";
  if (a.above >= actors::first_index_max)
    return "--above: the log must begin below 2^53. Give a lower number.";
  absl::Status names = actors::check_name("member", a.name);
  if (!a.cluster.empty()) names.Update(actors::check_name("cluster", a.cluster));
  return std::string{names.message()};
}

std::string note_on_name(const restore_options& a, const actors::snapshot_summary& backup) {
  const std::string name = actors::escaped(actors::restored_cluster_name(a.cluster, backup));
  const std::string old = actors::escaped(backup.start.cluster_name);
  if (name == old) return absl::StrCat("The cluster keeps its name '", name, "'.");
  if (!old.empty()) {
    return absl::Substitute(
        "The cluster has the name '$0', and refuses clients of '$1' unless that is its alias.",
        name,
        old);
  }
  return absl::Substitute(
      "The backup does not record the name of its cluster, so the new one has the name '$0'. It "
      "refuses clients of a cluster with another name. To choose the name, restore into an empty "
      "directory with --cluster-name NAME.",
      name);
}

// The others keep their addresses only if the restored member does. Otherwise the old cluster may
// still run there.
std::vector<std::string> others_of_restored(
    const restore_options& a, const raft::configuration& old) {
  std::map<std::string, std::string> addresses;  // a learner may have the name of a voter
  for (const auto& [id, facts] : old.members)
    addresses[facts.name] = facts.address;
  const bool keeps_name = addresses.contains(a.name);
  const bool keeps_address =
      std::ranges::any_of(addresses, [&a](const auto& each) { return each.second == a.address; });
  std::vector<std::string> others;
  for (const auto& [name, address] : addresses) {
    if (name == a.name || address == a.address) continue;
    others.push_back(
        absl::StrCat(
            keeps_name || keeps_address ? name : "NAME",
            "=",
            keeps_address ? address : "HOST:PORT"));
  }
  if (!keeps_name && !keeps_address && !others.empty()) others.pop_back();
  return others;
}

int restore_backup(const restore_options& a) {
  if (const std::string wrong = complaint_about(a); !wrong.empty()) return refuse_usage(wrong);
  if (const auto code = refuse_unless_plain_file(a.backup)) return *code;
  const auto backups = raft::posix_file_system(raft::file_access::read);
  const auto backup = actors::inspect_snapshot(*backups, a.backup);
  if (!backup.ok()) return fail(backup.status());
  const auto index = restore(a);
  if (!index.ok()) return fail(index.status());
  print_record(output_format::table, {{"directory", a.directory}, {"index", *index}});
  const std::string cluster = actors::restored_cluster_name(a.cluster, *backup);
  say_lines(
      absl::StrCat(
          "This is a new cluster of one member. Restore the backup on ONE machine only: each "
          "restore makes a separate cluster. ",
          start_commands(
              {a.name,
               a.address,
               a.directory,
               cluster,
               missing_in(backup->start),
               others_of_restored(a, backup->start.members)})));
  say(note_on_name(a, *backup));
  if (backup->rules.are_on()) {
    say(a.drop_rules ? "The access rules of the backup are dropped: every client may do everything."
                     : note_on_rules(backup->rules));
  }
  return exit_ok;
}

absl::StatusOr<record> take_snapshot_at(
    const member_status& member, const std::string& endpoint, const call_arguments& a) {
  const auto index = actors::take_snapshot(endpoint, a.timeout, a.tls);
  if (!index.ok()) return index.status();
  const auto after = actors::status_of(endpoint, a.timeout, a.tls);
  if (!after.ok()) return after.status();
  if (after->name != member.name) {
    return absl::UnavailableError(
        absl::Substitute(
            "both $0 and $1 answer there. Name the members' own addresses with --connect.",
            member.name,
            after->name));
  }
  return record{{"name", after->name}, {"index", *index}, {"bytes", after->snapshot_bytes}};
}

// Asks one member after the other, because each is slower while it takes its snapshot.
int take_snapshots(const call_arguments& a) {
  const auto all = actors::of_one_cluster(
      members_of(a, std::min(a.timeout, call_arguments{}.timeout)), split_list(a.servers));
  if (!all.ok()) return fail(all.status());
  int code = exit_ok;
  std::vector<record> lines;
  for (const auto& [endpoint, before] : *all) {
    if (before.ok() && before->role == "reserve") continue;
    const absl::StatusOr<record> line =
        before.ok() ? take_snapshot_at(*before, actors::endpoint_of(*before, endpoint), a)
                    : absl::StatusOr<record>{before.status()};
    if (line.ok()) {
      lines.push_back(*line);
    } else {
      code = fail(absl::StrCat("No snapshot at ", endpoint, ": ", line.status().message()));
    }
  }
  print_table(a.output, {"name", "index", "bytes"}, lines);
  return code;
}

void add_take(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<call_arguments>();
  a->timeout = std::chrono::minutes{1};
  CLI::App* const verb = noun.add_subcommand(
      "take",
      "Free disk space: each member takes a snapshot now, and removes its older snapshot\n"
      "and the files of the log before it. This makes no backup");
  add_request_options(*verb, *a, "Give a member this long for it");
  add_no_header(*verb, a->output);
  on_request(*verb, a, exit_code, take_snapshots);
}

void add_save(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<backup_arguments>();
  a->timeout = std::chrono::minutes{1};
  CLI::App* const verb = noun.add_subcommand(
      "save",
      "Save everything that was acknowledged to a file, from a running cluster.\n"
      "A file of that name is replaced once the new one is complete");
  verb->add_option("FILE", a->file, "The file or pipe to write; - is standard output")
      ->required()
      ->check(must_be::not_empty());
  verb->add_option("--from", a->from, "Ask only this member: its name, or HOST:PORT")
      ->type_name("MEMBER");
  verb->add_flag(
      "--stale",
      a->stale,
      "Save what one member has, also without a majority.\nAcknowledged writes may be missing");
  add_request_options(*verb, *a, "Give up after this long without any progress");
  on_request(*verb, a, exit_code, save_backup);
}

void add_inspect(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<inspect_arguments>();
  CLI::App* const verb =
      noun.add_subcommand("inspect", "Check a saved file, and print what is in it");
  verb->add_option("FILE", a->file, "The file to read")->required()->check(must_be::not_empty());
  add_output(*verb, a->output);
  verb->callback([a, &exit_code] { exit_code = check_output(inspect(*a)); });
}

void add_restore(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<restore_options>();
  a->check_machines = false;  // the backup may have a user's types
  CLI::App* const verb = noun.add_subcommand(
      "restore",
      "Make the data directory of a new cluster of one member from a saved file.\n"
      "Do it on one machine only; the others join. A restore that failed can be repeated.\n"
      "Members of the old cluster are refused. Its clients lose their sessions, and go on\n"
      "in the new cluster if that has the old name: see --cluster-name");
  verb->add_option("FILE", a->backup, "The saved file")->required()->check(must_be::not_empty());
  const auto needed =
      [verb](const char* name, std::string& value, const char* form, const char* what) {
        verb->add_option(name, value, what)->required()->option_text(form);
      };
  needed("--data", a->directory, "DIR", "Data directory to make");
  needed("--id", a->name, "NAME", "Name of the member");
  needed("--address", a->address, "HOST:PORT", "Where others reach it");
  verb->add_option(
          "--cluster-name",
          a->cluster,
          "Name of the new cluster; by default that in the backup, or else atomix")
      ->type_name("NAME")
      ->check(must_be::not_empty());
  verb->add_option(
      "--above", a->above, "The log begins behind this number at least, if clocks were wrong");
  verb->add_flag("--drop-rules", a->drop_rules, "Leave out the access rules of the backup");
  verb->callback([a, &exit_code] { exit_code = check_output(restore_backup(*a)); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun =
      add_noun(app, "snapshot", "Backups: save a cluster's data, look at them, restore them");
  add_save(noun, exit_code);
  add_inspect(noun, exit_code);
  add_restore(noun, exit_code);
  add_take(noun, exit_code);
}

}  // namespace atomix::tools::snapshot_command

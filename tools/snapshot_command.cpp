// SPDX-License-Identifier: Apache-2.0
// `atomix snapshot save FILE`, `inspect FILE` and `restore FILE --data DIR`.
#include "actors/replica_actors.hpp"
#include "actors/runtime.hpp"
#include "actors/snapshot_backup.hpp"

#include "net/address.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/posix_file_system.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>

#include "tools/arguments.hpp"
#include "tools/commands.hpp"
#include "tools/members.hpp"
#include "tools/quantities.hpp"

namespace atomix::tools::snapshot_command {
namespace {

struct save_arguments : call_arguments {
  std::string file;
};

// Clients wait for the leader: another member has time for it.
std::string whom_to_ask(const leading_member& leader, const call_arguments& a) {
  for (const member_status::peer& peer : leader.status.members) {
    const bool is_near = peer.active && !peer.learns && peer.name != leader.status.name;
    if (is_near
        && client::status_of(
               peer.address, std::min(a.timeout, std::chrono::milliseconds{1000}), a.tls)
               .ok())
      return peer.address;
  }
  return leader.endpoint;
}

absl::Status receive(
    const std::string& server, std::uint64_t at_least, const save_arguments& a, raft::file& to) {
  if (auto s = to.truncate(0); !s.ok()) return s;
  std::uint64_t offset = 0;
  const auto take = [&](std::string_view part, std::uint64_t) -> absl::Status {
    auto written = to.write(offset, part);
    offset += part.size();
    return written;
  };
  if (auto s = client::save_snapshot(server, at_least, a.timeout, take, a.tls); !s.ok()) return s;
  return to.sync();
}

// The old file stays until the new one is whole.
int save(const save_arguments& a) {
  const auto leader = find_leader(a.servers, a.timeout, a.tls);
  if (!leader.ok()) return fail(leader.status());
  const auto files = raft::posix_file_system();
  const std::string draft = a.file + ".part";
  (void)files->remove(draft);
  auto to = files->open(draft, raft::open_mode::create);
  if (!to.ok()) return fail(to.status());
  absl::Status done = retry_for(
      a.timeout, [&] { return receive(whom_to_ask(*leader, a), leader->status.commit, a, **to); });
  actors::snapshot_summary found;
  if (done.ok()) {
    auto whole = actors::inspect_snapshot(*files, draft);
    done = whole.status();
    if (done.ok()) found = *std::move(whole);
  }
  if (done.ok()) done = files->rename(draft, a.file);
  if (!done.ok()) {
    (void)files->remove(draft);
    return fail(done);
  }
  const std::string folder = std::filesystem::path(a.file).parent_path().string();
  if (auto s = files->sync_directory(folder.empty() ? "." : folder); !s.ok()) return fail(s);
  print_record(
      a.output,
      {{"file", a.file}, {"index", found.start.id.index.value()}, {"bytes", found.bytes}});
  return exit_ok;
}

struct inspect_arguments {
  std::string file;
  output_format output = output_format::table;
};

int inspect(const inspect_arguments& a) {
  const auto files = raft::posix_file_system(raft::file_access::read);
  const auto found = actors::inspect_snapshot(*files, a.file);
  if (!found.ok()) return fail(found.status());
  std::uint64_t resources = 0;
  for (const auto& [type, count] : found->resources)
    resources += count;
  std::vector<std::string> members;
  for (const auto& [id, facts] : found->start.members.members)
    members.push_back(facts.name);
  const std::vector<record> lines{
      {{"index", found->start.id.index.value()},
       {"term", found->start.id.term.value()},
       {"bytes", found->bytes},
       {"sessions", found->sessions},
       {"resources", resources},
       {"members", absl::StrJoin(members, ",")},
       {"cluster", found->start.members.cluster}}};
  print_table(
      a.output, {"index", "term", "bytes", "sessions", "resources", "members", "cluster"}, lines);
  return exit_ok;
}

struct restore_arguments {
  std::string file;
  actors::restored_member as;
  std::uint64_t above = 0;
};

prng random_numbers() {
  actors::runtime runtime{actors::disk_use::none, nullptr};
  std::uint64_t seed = 0;
  runtime.call([&seed](caf::actor_system&, const actors::world& outside) { seed = outside.seed; });
  return prng{seed};
}

std::string drawn_uuid(prng& random) {
  const std::uint64_t first = random.next();
  return actors::uuid_of(first, random.next());
}

int restore(restore_arguments& a) {
  if (const auto address = net::parse_address(a.as.address); !address.ok())
    return fail(absl::StrCat("--address: ", std::string(address.status().message())));
  const auto files = raft::posix_file_system();
  const auto found = actors::inspect_snapshot(*files, a.file);
  if (!found.ok()) return fail(found.status());
  prng random = random_numbers();
  a.as.uuid = drawn_uuid(random);
  a.as.cluster_uuid = drawn_uuid(random);
  a.as.begins_behind = actors::first_index_above(std::max(found->start.id.index.value(), a.above));
  if (auto s = actors::restore_snapshot(*files, a.file, a.as); !s.ok()) return fail(s);
  print_record(
      output_format::table, {{"directory", a.as.directory}, {"index", a.as.begins_behind.value()}});
  say(absl::StrCat(
      "This is a new cluster of one member. Start it with: atomix server --id ",
      a.as.name,
      " --data ",
      a.as.directory,
      " --cluster ",
      a.as.name,
      "=",
      a.as.address,
      ". Others join it with --join ",
      a.as.address,
      " and an empty data directory."));
  return exit_ok;
}

void add_save(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<save_arguments>();
  a->timeout = std::chrono::minutes{1};
  CLI::App* const verb = noun.add_subcommand(
      "save",
      "Save everything that was acknowledged to a file, from a running cluster.\n"
      "A file of that name is replaced once the new one is complete");
  verb->add_option("FILE", a->file, "The file to write")->required();
  add_connect(*verb, *a);
  add_duration(*verb, "--timeout", a->timeout, "Give up after this long without any progress");
  add_output(*verb, a->output);
  verb->callback([a, &exit_code] { exit_code = check_output(save(*a)); });
}

void add_inspect(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<inspect_arguments>();
  CLI::App* const verb =
      noun.add_subcommand("inspect", "Check a saved file, and print what is in it");
  verb->add_option("FILE", a->file, "The file to read")->required();
  add_output(*verb, a->output);
  verb->callback([a, &exit_code] { exit_code = check_output(inspect(*a)); });
}

void add_restore(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<restore_arguments>();
  a->as.cluster_name = "atomix";
  CLI::App* const verb = noun.add_subcommand(
      "restore",
      "Make the data directory of a new cluster of one member from a saved file.\n"
      "Sessions of the old cluster end, and its clients and members are refused");
  verb->add_option("FILE", a->file, "The saved file")->required();
  const auto needed =
      [verb](const char* name, std::string& value, const char* form, const char* what) {
        verb->add_option(name, value, what)->required()->option_text(form);
      };
  needed("--data", a->as.directory, "DIR", "Data directory to make");
  needed("--id", a->as.name, "NAME", "Name of the member");
  needed("--address", a->as.address, "HOST:PORT", "Where others reach it");
  verb->add_option(
          "--cluster-name",
          a->as.cluster_name,
          "Name of the cluster; members and clients of others are refused")
      ->type_name("NAME")
      ->capture_default_str();
  verb->add_option(
          "--above", a->above, "The log begins behind this number at least, if clocks were wrong")
      ->type_name("NUMBER");
  verb->callback([a, &exit_code] { exit_code = check_output(restore(*a)); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App* const noun =
      app.add_subcommand("snapshot", "Backups: save a cluster's data, look at them, restore them");
  noun->require_subcommand(1);
  add_save(*noun, exit_code);
  add_inspect(*noun, exit_code);
  add_restore(*noun, exit_code);
}

}  // namespace atomix::tools::snapshot_command

// SPDX-License-Identifier: Apache-2.0
// `atomix upgrade status` and `atomix upgrade finish`.
#include "actors/health/cluster_health.hpp"

#include <absl/strings/str_join.h>

#include <memory>
#include <optional>
#include <utility>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::upgrade_command {
namespace {

int status(const call_arguments& a) {
  const auto leader = leader_of(a);
  if (!leader.ok()) return fail(leader.status());
  std::vector<record> lines;
  for (const pending_feature& f : leader->status.pending_features) {
    lines.push_back(
        {{"feature", f.name},
         {"state", std::string(f.lacking.empty() ? "ready" : "waiting")},
         {"lacking", unless_empty(absl::StrJoin(f.lacking, ","))}});
  }
  print_table(a.output, {"feature", "state", "lacking"}, lines);
  if (lines.empty()) say("All features that the members have are on.");
  if (leader->status.unmigrated.count > 0) say(actors::migration_sentences(leader->status));
  return exit_ok;
}

// Resources are migrated when the entry that turns their version on is applied.
absl::Status await_migrations(const call_arguments& a) {
  std::optional<std::uint64_t> committed;
  return actors::retry_for(a.timeout, [&] {
    const auto leader = leader_of(a);
    if (!leader.ok()) return leader.status();
    const member_status& s = leader->status;
    if (!committed) committed = s.commit;
    if (s.applied < *committed) {
      return absl::UnavailableError(
          "The features are on, but the leader is still upgrading resources. Repeat the command.");
    }
    const std::string failed = actors::migration_sentences(s);
    return failed.empty() ? absl::OkStatus() : absl::AbortedError(failed);
  });
}

int finish(const call_arguments& a) {
  const auto features = administration_of(a).finish_upgrade();
  if (!features.ok()) return fail(features.status());
  std::vector<record> lines;
  lines.reserve(features->size());
  for (const std::string& feature : *features)
    lines.push_back({{"feature", feature}, {"state", std::string("on")}});
  print_table(a.output, {"feature", "state"}, lines);
  if (const absl::Status migrated = await_migrations(a); !migrated.ok()) return fail(migrated);
  say("All features that the members have are on.");
  return exit_ok;
}

void add_verb(CLI::App& verb, int (*run)(const call_arguments&), int& exit_code) {
  const auto a = std::make_shared<call_arguments>();
  add_request_options(verb, *a);
  add_no_header(verb, a->output);
  on_request(verb, a, exit_code, run);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun =
      add_noun(app, "upgrade", "Features of a new program that the cluster does not use yet");
  add_verb(
      *noun.add_subcommand(
          "status", "Print the features that are not on, and the members that lack them"),
      status,
      exit_code);
  add_verb(
      *noun.add_subcommand(
          "finish",
          "Turn them on. Members cannot go back to an older program afterwards. May be repeated"),
      finish,
      exit_code);
}

}  // namespace atomix::tools::upgrade_command

// SPDX-License-Identifier: Apache-2.0
// `atomix status`: asks every member, also those that only the others know of.
#include <absl/strings/str_cat.h>

#include <utility>

#include "tools/arguments.hpp"
#include "tools/commands.hpp"
#include "tools/members.hpp"
#include "tools/quantities.hpp"

namespace atomix::tools::status_command {
namespace {

const std::vector<std::string>& columns() {
  static const std::vector<std::string> names{
      "endpoint",
      "name",
      "role",
      "term",
      "leader",
      "commit",
      "applied",
      "last",
      "lag",
      "sessions",
      "resources",
      "version",
      "log_bytes",
      "snapshot",
      "snapshot_bytes"};
  return names;
}

record line_of(const std::string& endpoint, const member_status& s, const member_status* leader) {
  const field::datum known_leader = s.leader.empty() ? field::datum{} : field::datum{s.leader};
  return {
      {"endpoint", endpoint},
      {"name", s.name},
      {"role", s.role},
      {"term", s.term},
      {"leader", known_leader},
      {"commit", s.commit},
      {"applied", s.applied},
      {"last", s.last},
      {"lag", lag_of(s.name, leader)},
      {"sessions", s.sessions},
      {"resources", s.resources},
      {"version", s.version},
      {"log_bytes", s.log_bytes},
      {"snapshot", s.snapshot},
      {"snapshot_bytes", s.snapshot_bytes}};
}

// The name by which others know the member, and why it did not answer.
record line_of_silent(
    const std::string& endpoint,
    const absl::Status& why,
    const member_answers& given,
    output_format format) {
  record line;
  for (const std::string& key : columns())
    line.push_back({key, {}});
  line[0].value = endpoint;
  line[2].value = std::string("unreachable");
  for (const auto& [asked, answer] : given) {
    if (answer.ok()) {
      for (const member_status::peer& peer : answer->members)
        if (peer.address == endpoint) line[1].value = peer.name;
    }
  }
  const std::string reason{why.message()};
  if (format == output_format::json) {
    line.push_back({"error", reason});
  } else {
    line.back().value = absl::StrCat("(", reason, ")");
  }
  return line;
}

// The member runs, and perhaps only the way to it from here is missing.
void explain_silence(const member_answers& given, const member_status& leader) {
  for (const member_status::peer& peer : leader.members) {
    const auto asked = given.find(peer.address);
    if (!peer.active || asked == given.end() || asked->second.ok()) continue;
    say(absl::StrCat(
        "The leader has just heard ",
        peer.name,
        ", which does not answer at ",
        peer.address,
        ". Either it has just ended, or that address does not lead to it from here: name one that "
        "does with --connect."));
  }
}

int run(const call_arguments& a) {
  const member_answers given = ask_members(a.servers, a.timeout, a.tls);
  const member_status* leader = leader_in(given);
  std::vector<record> lines;
  bool all_well = leader != nullptr;
  for (const auto& [endpoint, answer] : given) {
    lines.push_back(
        answer.ok() ? line_of(endpoint, *answer, leader)
                    : line_of_silent(endpoint, answer.status(), given, a.output));
    all_well = all_well && answer.ok();
  }
  print_table(a.output, columns(), lines);
  if (leader != nullptr) explain_silence(given, *leader);
  if (leader == nullptr)
    say("No member leads, as far as the members that answered know. A majority must be up.");
  return all_well ? exit_ok : exit_no;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const auto a = std::make_shared<call_arguments>();
  a->timeout = std::chrono::milliseconds{2000};
  CLI::App* command = app.add_subcommand(
      "status",
      "Print the state of every member; exit code 1 if one does not answer or none leads");
  add_connect(*command, *a);
  add_duration(*command, "--timeout", a->timeout, "Wait this long for each member");
  add_output(*command, a->output);
  add_no_header(*command, a->output);
  command->callback([a, &exit_code] { exit_code = check_output(run(*a), exit_no_answer); });
}

}  // namespace atomix::tools::status_command

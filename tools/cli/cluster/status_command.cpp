// SPDX-License-Identifier: Apache-2.0
// `atomix status`: asks every member, also those that only the others know of.
#include "server/admin/health_watch.hpp"
#include "server/admin/lag.hpp"

#include <absl/strings/str_cat.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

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
      "snapshot_bytes",
      "health",
      "survives",
      "cluster_uuid"};
  return names;
}

// A table gets no new column, so these fields are in JSON only.
void add_details(const member_status& s, record& line) {
  const damage_status& damage = s.damage;
  line.push_back({"damaged_files", damage.found - damage.mended});
  line.push_back({"mended_files", damage.mended});
  line.push_back({"damage", unless_empty(damage.cause)});
  line.push_back(
      {"scrubbed_ms_ago",
       damage.scrubbed_ms_ago ? field::datum{*damage.scrubbed_ms_ago} : field::datum{}});
}

record line_of(
    const std::string& endpoint, const member_status& s, const server::examination& found) {
  return {
      {"endpoint", endpoint},
      {"name", s.name},
      {"role", s.role},
      {"term", s.term},
      {"leader", unless_empty(s.leader)},
      {"commit", s.commit},
      {"applied", s.applied},
      {"last", s.last},
      {"lag", server::lag_of(s, s.role == "leader" ? &s : actors::leader_in(found.answers))},
      {"sessions", s.sessions},
      {"resources", s.resources},
      {"version", s.version},
      {"log_bytes", s.log_bytes},
      {"snapshot", s.snapshot},
      {"snapshot_bytes", s.snapshot_bytes},
      {"health", server::health_word(found.health, endpoint)},
      {"survives", found.health.survives},
      {"cluster_uuid", unless_empty(s.cluster_uuid)}};
}

struct silent_member {
  std::string endpoint, name, reason;
};

record line_of_silent(
    const silent_member& m, const server::examination& found, output_format format) {
  const record known{
      {"endpoint", unless_empty(m.endpoint)},
      {"name", unless_empty(m.name)},
      {"role", std::string("unreachable")},
      {"health", std::string(actors::name_of_issue(actors::health_issue::silent))},
      {"survives", found.health.survives}};
  record line;
  for (const std::string& key : columns()) {
    const auto value =
        std::find_if(known.begin(), known.end(), [&](const field& f) { return f.key == key; });
    line.push_back(value == known.end() ? field{key, {}} : *value);
  }
  if (format == output_format::json) {
    line.push_back({"error", m.reason});
  } else {
    line.back().value = absl::StrCat("(", m.reason, ")");
  }
  return line;
}

std::vector<record> lines_of(const server::examination& found, output_format format) {
  std::vector<record> lines;
  for (const auto& [endpoint, answer] : found.answers) {
    if (answer.ok()) {
      lines.push_back(line_of(endpoint, *answer, found));
      if (format == output_format::json) add_details(*answer, lines.back());
      continue;
    }
    const silent_member m{
        endpoint, actors::name_at(found.answers, endpoint), std::string(answer.status().message())};
    lines.push_back(line_of_silent(m, found, format));
  }
  for (const std::string& name : actors::members_without_address(found.answers))
    lines.push_back(line_of_silent({"", name, "its address is not known"}, found, format));
  return lines;
}

// Leaves out the least important columns until the table fits. The sentences below it have the
// UUID, and why a member is silent.
void fit_to_terminal(std::vector<std::string>& keys, std::vector<record>& lines) {
  winsize size{};
  const std::size_t width =
      ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col != 0 ? size.ws_col : 120;
  for (const char* left_out :
       {"cluster_uuid",
        "snapshot_bytes",
        "snapshot",
        "log_bytes",
        "last",
        "applied",
        "resources",
        "sessions",
        "survives",
        "term",
        "commit",
        "version",
        "leader"}) {
    if (std::ranges::max(table_lines(keys, lines), {}, &std::string::size).size() <= width) return;
    std::erase(keys, left_out);
    for (record& line : lines)
      std::erase_if(line, [left_out](const field& f) { return f.key == left_out; });
  }
}

void summarize(const actors::cluster_health& health) {
  for (const auto* findings : {&health.problems, &health.notes}) {
    for (const actors::health_finding& f : *findings)
      say(f.sentence);
  }
  say(actors::verdict_sentences(health));
}

int run(const call_arguments& a) {
  const server::examination found =
      server::health_watch{}.examine([&] { return members_of(a, a.timeout); });
  std::vector<std::string> keys = columns();
  std::vector<record> lines = lines_of(found, a.output);
  if (a.output == output_format::table && ::isatty(STDOUT_FILENO) == 1)
    fit_to_terminal(keys, lines);
  print_table(a.output, keys, lines);
  for (const auto& [endpoint, answer] : found.answers) {
    if (endpoint.contains('/') && answer.ok())
      say(answer->name + " cannot be reached from here, and has answered through another member.");
    if (absl::IsDeadlineExceeded(answer.status()))
      say("If " + endpoint + " is far away, give it more time with --timeout.");
  }
  if (const std::string due = actors::upgrade_sentences(found.answers); !due.empty()) say(due);
  if (const std::string thrown = actors::exception_sentences(found.answers); !thrown.empty())
    say(thrown);
  summarize(found.health);
  return found.health.is_good() ? exit_ok : exit_no;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const auto a = std::make_shared<call_arguments>();
  a->timeout = std::chrono::milliseconds{2000};
  a->failed = exit_no_answer;
  CLI::App* command = app.add_subcommand(
      "status",
      "Print every member, and how many more failures the cluster survives; "
      "exit code 1 if something is wrong");
  add_request_options(*command, *a, "Wait this long for each member");
  add_no_header(*command, a->output);
  on_request(*command, a, exit_code, run);
}

}  // namespace atomix::tools::status_command

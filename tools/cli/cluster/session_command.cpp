// SPDX-License-Identifier: Apache-2.0
// `atomix session list` and `atomix session close ID`.
#include "server/admin/cluster_tables.hpp"
#include "server/admin/members.hpp"

#include <limits>
#include <memory>
#include <string>

#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::session_command {
namespace {

struct arguments : call_arguments {
  std::uint64_t session = 0;
};

absl::Status at_leader(
    const arguments& a, const std::function<absl::Status(const std::string& endpoint)>& ask) {
  return server::retry_for(a.timeout, [&] {
    const auto leader = server::find_leader(a.servers, a.timeout, a.tls, a.cluster);
    if (!leader.ok()) return leader.status();
    return ask(leader->endpoint);
  });
}

int print_sessions(const arguments& a) {
  absl::StatusOr<std::vector<session_info>> all;
  const absl::Status done = at_leader(a, [&](const std::string& endpoint) {
    all = client::list_sessions(endpoint, a.timeout, a.tls);
    return all.status();
  });
  if (!done.ok()) return fail(done);
  std::vector<record> lines;
  lines.reserve(all->size());
  for (const session_info& each : *all)
    lines.push_back(server::session_row(each));
  print_table(a.output, keys_of(server::session_row({})), lines);
  return exit_ok;
}

int close_session(const arguments& a) {
  const absl::Status done = at_leader(a, [&](const std::string& endpoint) {
    return client::close_session(endpoint, session_id{a.session}, a.timeout, a.tls);
  });
  if (done.ok()) say("What the session holds is freed at its timeout, or when its client closes.");
  return show(a, done);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "session", "The sessions of all clients, for administrators");
  const auto a = std::make_shared<arguments>();
  CLI::App& list_verb = *noun.add_subcommand(
      "list", "Print each session with the principal, address and label of its client");
  add_request_options(list_verb, *a);
  add_no_header(list_verb, a->output);
  on_request(list_verb, a, exit_code, print_sessions);
  CLI::App& close_verb =
      *noun.add_subcommand("close", "Let a session expire, whatever its client does");
  close_verb.add_option("SESSION", a->session, "As `session list` or `lock state` prints it")
      ->required()
      ->check(must_be::number(1, std::numeric_limits<std::uint64_t>::max()));
  add_request_options(close_verb, *a);
  on_request(close_verb, a, exit_code, close_session);
}

}  // namespace atomix::tools::session_command

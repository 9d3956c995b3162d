// SPDX-License-Identifier: Apache-2.0
// `atomix session list` and `atomix session close ID`.
#include "server/admin/cluster_tables.hpp"

#include <limits>
#include <memory>
#include <string>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::session_command {
namespace {

struct arguments : call_arguments {
  std::uint64_t session = 0;
};

int print_sessions(const arguments& a) {
  const auto all = administration_of(a).list_sessions();
  if (!all.ok()) return fail(all.status());
  std::vector<record> lines;
  lines.reserve(all->size());
  for (const session_info& each : *all)
    lines.push_back(server::session_row(each));
  print_table(a.output, keys_of(server::session_row({})), lines);
  return exit_ok;
}

int close_session(const arguments& a) {
  const absl::Status done = administration_of(a).close_session(session_id{a.session});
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

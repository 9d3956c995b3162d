// SPDX-License-Identifier: Apache-2.0
// `atomix balance show` and `atomix balance set VOTERS [PASSIVE]`.
#include "actors/base/escaped_text.hpp"
#include "actors/rules/balancing.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::balance_command {
namespace {

struct arguments : call_arguments {
  std::uint64_t voters = 0;
  std::uint64_t passive = 0;
};

int show_goal(const arguments& a) {
  const auto leader = leader_of(a);
  if (!leader.ok()) return fail(leader.status());
  const balance_status& goal = leader->status.balance;
  const std::vector<record> lines{
      {{"voters", goal.quorum_hint},
       {"passive", goal.backup_count},
       {"source", std::string{goal.is_set ? "command" : "options"}}}};
  print_table(a.output, keys_of(lines.front()), lines);
  if (!goal.unused_options.empty())
    say(actors::escaped(goal.unused_options, actors::sentence_bytes_max));
  return exit_ok;
}

int set_goal(const arguments& a) {
  return show(a, administration_of(a).set_balance(a.voters, a.passive));
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "balance", "How many voters and passive members the leader keeps");
  const auto a = std::make_shared<arguments>();
  CLI::App& show_verb = *noun.add_subcommand(
      "show", "Print the goal, and whether it comes from a command or the servers' options");
  add_request_options(show_verb, *a);
  add_no_header(show_verb, a->output);
  on_request(show_verb, a, exit_code, show_goal);
  CLI::App& set_verb = *noun.add_subcommand(
      "set",
      "Set the goal; --quorum-hint and --backup-count are ignored from then on. May be repeated");
  const auto is_count = must_be::number(0, actors::balance_goal::count_max);
  set_verb.add_option("VOTERS", a->voters, "So many members vote; 0 turns balancing off")
      ->required()
      ->check(is_count);
  set_verb.add_option("PASSIVE", a->passive, "So many more are passive; all others are reserves")
      ->check(is_count)
      ->capture_default_str();
  add_request_options(set_verb, *a);
  on_request(set_verb, a, exit_code, set_goal);
}

}  // namespace atomix::tools::balance_command

// SPDX-License-Identifier: Apache-2.0
// `atomix leader transfer [NAME]`

#include <memory>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::leader_command {
namespace {

struct arguments : call_arguments {
  std::string to;
};

int transfer(const arguments& a) {
  const auto successor = administration_of(a).transfer_leadership(a.to);
  if (!successor.ok()) return fail(successor.status());
  print_record(a.output, {{"leader", *successor}});
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "leader", "The leading member of the cluster");
  const auto a = std::make_shared<arguments>();
  CLI::App* const verb = noun.add_subcommand(
      "transfer",
      "Hand leadership over to another member, as before maintenance; print who leads now");
  verb->add_option("NAME", a->to, "The next leader; without it the best prepared member")
      ->check(must_be::not_empty());
  add_request_options(*verb, *a);
  on_request(*verb, a, exit_code, transfer);
}

}  // namespace atomix::tools::leader_command

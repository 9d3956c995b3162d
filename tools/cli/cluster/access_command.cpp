// SPDX-License-Identifier: Apache-2.0
// `atomix access allow|revoke|clear|list|password`
#include "command_line/strict_arguments.hpp"

#include "resources/access/access.hpp"
#include "resources/access/rules.hpp"

#include <absl/strings/substitute.h>

#include <memory>

#include "tools/cli/arguments.hpp"
#include "tools/cli/cluster/password_command.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::access_command {
namespace {

constexpr std::size_t rule_text_bytes_max = 1024;

struct arguments : call_arguments {
  access_rule rule;
  bool is_for_all = false;
};

// A rule that was meant for resources such as "app:jobs" opens the store "app" too.
void tell_of_stores(const access_rule& rule) {
  const std::string& prefix = rule.prefix;
  if (!rule.is_prefix && !resources::access::looks_like_prefix(prefix)) return;
  for (std::size_t colon = prefix.find(':', 1); colon != std::string::npos;
       colon = prefix.find(':', colon + 1)) {
    const std::string start = prefix.substr(colon + 1);
    say(absl::Substitute(
        "Besides resources whose name begins with '$0', this rule admits to $1 of a store '$2$3'.",
        prefix,
        start.empty() ? "all keys" : "the keys",
        prefix.substr(0, colon),
        start.empty() ? "" : "' that begin with '" + start));
  }
}

// An unset shell variable gives an empty name, also beside --prefix.
void check_resource(const arguments& a) {
  if (a.is_for_all != a.rule.prefix.empty()) {
    throw CLI::ValidationError{
        "RESOURCE",
        a.is_for_all ? "Give either a name or --all."
                     : "It is missing or empty. For a rule on all resources, give --all."};
  }
}

int allow(const client& c, const arguments& a) {
  const absl::Status done = await(access_control{c.session()}.allow(a.rule), a.timeout).status();
  if (done.ok()) tell_of_stores(a.rule);
  return show(a, done);
}

int revoke(const client& c, const arguments& a) {
  return finish(a, access_control{c.session()}.revoke(a.rule.principal, a.rule.prefix));
}

int clear(const client& c, const arguments& a) {
  return show(a, await(access_control{c.session()}.clear(), a.timeout).status());
}

int list(const client& c, const arguments& a) {
  const auto rules = await(access_control{c.session()}.list(), a.timeout);
  if (!rules.ok()) return show(a, rules.status());
  std::vector<record> lines;
  for (const access_rule& rule : *rules) {
    const bool needs_quotes = rule.prefix.empty() && a.output == output_format::table;
    lines.push_back(
        {{"name", rule.principal},
         {"level", std::string(to_string(rule.level))},
         {"prefix", needs_quotes ? "''" : rule.prefix},
         {"match", std::string(rule.is_prefix ? "prefix" : "exact")}});
  }
  print_table(a.output, {"name", "level", "prefix", "match"}, lines);
  return exit_ok;
}

void add_name(CLI::App& verb, access_rule& rule) {
  verb.add_option("NAME", rule.principal, "Name in the certificate, or of a password")
      ->required()
      ->check(must_be::not_empty())
      ->check(must_be::bytes(rule_text_bytes_max));
}

CLI::Option* add_resource(CLI::App& verb, access_rule& rule, const char* description) {
  return verb.add_option("RESOURCE", rule.prefix, description)
      ->check(must_be::bytes(rule_text_bytes_max));
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(
      app,
      "access",
      "Access rules, by the names in certificates. Off until the first rule, which must be\n"
      "`allow NAME own --all` with your own name: that makes an administrator");
  auto a = std::make_shared<arguments>();
  CLI::App& allowing = add_question(noun, "allow", "Add a rule, or replace it", *a);
  add_name(allowing, a->rule);
  add_choice<access_level>(
      allowing,
      "LEVEL",
      a->rule.level,
      {{"read", access_level::read}, {"write", access_level::write}, {"own", access_level::own}},
      "read: queries and events; write: commands too; own: deleting too")
      ->required();
  add_resource(allowing, a->rule, "A name, or STORE:KEY. It is a prefix if it ends in / or :");
  allowing.add_flag("--prefix", a->rule.is_prefix, "All names that begin with RESOURCE");
  allowing.add_flag("--all", a->is_for_all, "All resources, in place of RESOURCE");
  allowing.parse_complete_callback([a] { check_resource(*a); });
  on_call<arguments>(allowing, a, exit_code, allow);

  a = std::make_shared<arguments>();
  a->failed = exit_no_answer;
  CLI::App& revoking =
      add_question(noun, "revoke", "Remove a rule; exit code 1 if there is none", *a);
  add_name(revoking, a->rule);
  add_resource(revoking, a->rule, "As in the rule; '' for a rule on all resources")->required();
  on_call<arguments>(revoking, a, exit_code, revoke);

  a = std::make_shared<arguments>();
  CLI::App& clearing = add_question(
      noun,
      "clear",
      "Remove all rules: every valid certificate and password may do everything again",
      *a);
  on_call<arguments>(clearing, a, exit_code, clear);

  a = std::make_shared<arguments>();
  CLI::App& listing = add_question(noun, "list", "Print all rules", *a);
  add_no_header(listing, a->output);
  on_call<arguments>(listing, a, exit_code, list);
  add_password_command(noun, exit_code);
}

}  // namespace atomix::tools::access_command

// SPDX-License-Identifier: Apache-2.0
// `atomix member list|remove|set`. A server joins by itself: `atomix server --join`.

#include <absl/strings/str_cat.h>

#include <memory>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"

namespace atomix::tools::member_command {
namespace {

const char* role_of(const member_status::peer& member, const member_status& leader) {
  if (actors::is_entry_of(member, leader)) return "leader";
  if (!member.active) return "unreachable";
  if (member.kind != member_kind::active) return "spare";
  return member.learns ? "learner" : "follower";
}

int list(const call_arguments& a) {
  const auto leader = leader_of(a);
  if (!leader.ok()) return fail(leader.status());
  std::vector<record> lines;
  lines.reserve(leader->status.members.size());
  for (const member_status::peer& member : leader->status.members) {
    lines.push_back(
        {{"name", member.name},
         {"address", unless_empty(member.address)},
         {"role", std::string(role_of(member, leader->status))},
         {"kind", std::string{to_string(member.kind)}}});
  }
  print_table(a.output, {"name", "address", "role", "kind"}, lines);
  return exit_ok;
}

struct removal_arguments : call_arguments {
  bool if_exists = false;
};

int remove(const removal_arguments& a) {
  const absl::Status outcome = administration_of(a).remove_member(a.name);
  if (absl::IsNotFound(outcome)) {
    const std::string sentence = absl::StrCat("Nothing to remove: ", outcome.message(), ".");
    if (!a.if_exists) return fail(sentence + " To accept that, add --if-exists.");
    say(sentence);
    return exit_ok;
  }
  if (certainty_of(outcome) == certainty::unknown)
    say("A leader has got the request, so the member may be removed. See: atomix member list");
  if (!outcome.ok()) return fail(outcome);
  print_record(a.output, {{"removed", a.name}});
  return exit_ok;
}

struct kind_arguments : call_arguments {
  member_kind kind = member_kind::active;
};

int set_kind(const kind_arguments& a) {
  const absl::Status outcome = administration_of(a).set_member_kind(a.name, a.kind);
  if (absl::IsDeadlineExceeded(outcome))
    return fail("The change is not complete, and may go on. See: atomix member list");
  if (!outcome.ok()) return fail(outcome);
  print_record(a.output, {{"name", a.name}, {"kind", std::string{to_string(a.kind)}}});
  return exit_ok;
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(
      app, "member", "The members of the cluster. To add one, start it: atomix server --join");
  const auto listed = std::make_shared<call_arguments>();
  CLI::App& list_verb = *noun.add_subcommand("list", "Print the members, as the leader knows them");
  add_request_options(list_verb, *listed);
  add_no_header(list_verb, listed->output);
  on_request(list_verb, listed, exit_code, list);
  const auto removed = std::make_shared<removal_arguments>();
  CLI::App& remove_verb =
      *noun.add_subcommand("remove", "Remove a member, running or not; returns once it is removed");
  add_request_options(remove_verb, *removed);
  remove_verb.add_option("NAME", removed->name, "The member")
      ->required()
      ->check(must_be::not_empty());
  remove_verb.add_flag(
      "--if-exists", removed->if_exists, "Also succeed if there is no such member");
  on_request(remove_verb, removed, exit_code, remove);
  const auto changed = std::make_shared<kind_arguments>();
  CLI::App& set_verb = *noun.add_subcommand(
      "set", "Change the kind of a member; an active one votes when this returns. May be repeated");
  add_request_options(set_verb, *changed);
  set_verb.add_option("NAME", changed->name, "The member")->required()->check(must_be::not_empty());
  server::add_kind(set_verb, "KIND", changed->kind)->required()->default_str("");
  on_request(set_verb, changed, exit_code, set_kind);
}

}  // namespace atomix::tools::member_command

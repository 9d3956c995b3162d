// SPDX-License-Identifier: Apache-2.0
// `atomix group VERB NAME ...`
#include "resources/group/group.hpp"
#include "resources/group/machine.hpp"

#include <memory>
#include <utility>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/jobs/held_command.hpp"
#include "tools/cli/resources/holder_labels.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::group_command {
namespace {

struct arguments : verb_arguments {
  std::string member;
  std::string data;
  std::string topic;
  bool to_next = false;
  std::chrono::milliseconds stays{0};
};

/// A group membership for as long as the command runs. An outage loses nothing, because the member
/// rejoins by itself.
class member_for_command final : public held_for_command {
 public:
  member_for_command(const client& c, const arguments& a)
      : arguments_(a), group_(c.get<group>(a.name)) {
    removals_ = group_.on_removed([](const std::string& id) {
      say("The member '" + id + "' was removed from the group; the command goes on.");
    });
    denials_ = group_.on_denied([](const absl::Status& why) { fail(why); });
  }

  std::optional<int> acquire(const signal_source& /*signals*/) override {
    group_membership as;
    as.id = arguments_.member;
    as.data = arguments_.data;
    as.stays = arguments_.stays;
    auto joined = await(group_.join(std::move(as)), arguments_.timeout);
    if (!joined.ok()) return fail(arguments_, joined.status());
    id_ = joined->id;
    return std::nullopt;
  }
  [[nodiscard]] std::pair<std::string, std::string> variable() const override {
    return {"ATOMIX_MEMBER", id_};
  }
  [[nodiscard]] std::string_view as_said() const override { return "the member stays"; }
  [[nodiscard]] const lock_loss& loss() const override { return never_; }
  [[nodiscard]] bool ends_command() const override { return false; }
  void release(std::chrono::milliseconds timeout) override {
    const absl::StatusOr<bool> left = await(group_.leave(), timeout);
    if (!left.ok()) say("The member did not leave; it does when its session has timed out.");
  }

 private:
  const arguments& arguments_;
  group group_;
  listening removals_;
  listening denials_;
  lock_loss never_;
  std::string id_;
};

int join(const arguments& a) {
  return run_while_held(
      a, a.command, [&a](const client& c) { return std::make_unique<member_for_command>(c, a); });
}

int print_members(const client& c, const arguments& a) {
  const auto all = await(c.get<group>(a.name).members(a.level), a.timeout);
  if (!all.ok()) return show(a, all.status());
  const holder_labels labels{c, a};
  return show_table(a, all, {"member", "status", "data", "label"}, [&](const group_member& m) {
    return table_row{m.id, std::string(m.is_away ? "away" : "here"), m.data, labels.of(m.id)};
  });
}

int print_leader(const client& c, const arguments& a) {
  const auto now = await(c.get<group>(a.name).leader(a.level), a.timeout);
  if (!now.ok()) return show(a, now.status());
  if (!now->leader) return exit_no;
  const field label{"label", holder_labels{c, a}.of(*now->leader)};
  const record line{{"member", *now->leader}, {"term", now->term.value()}, label};
  print_table(a.output, keys_of(line), {line});
  return exit_ok;
}

absl::StatusOr<std::vector<group_reply>> replies_to(const group& g, const arguments& a) {
  if (!a.to_next && a.member.empty()) return await(g.send(a.topic, a.value), a.timeout);
  const auto one = await(
      a.to_next ? g.send_to_next(a.topic, a.value) : g.send_to(a.member, a.topic, a.value),
      a.timeout);
  if (!one.ok()) return one.status();
  return std::vector{*one};
}

std::string check_receivers(const arguments& a) {
  return a.to_next && !a.member.empty() ? "Give --to or --next, not both." : "";
}

int send(const group& g, const arguments& a) {
  const auto all = replies_to(g, a);
  bool has_failed = all.ok() && all->empty();
  const int code = show_table(a, all, {"member", "answer", "text"}, [&](const group_reply& r) {
    if (r.content.ok()) return table_row{r.member, std::string("ok"), *r.content};
    has_failed = true;
    return table_row{r.member, std::string("failed"), std::string(r.content.status().message())};
  });
  return has_failed ? exit_no : code;
}

const char* kind_of(const group_change& change) {
  switch (change.kind) {
    case group_change_kind::joined:
      return "joined";
    case group_change_kind::left:
      return "left";
    case group_change_kind::updated:
      return change.member->is_away ? "away" : "updated";
    case group_change_kind::term:
      return "leader";
  }
  return "changed";
}

record line_of(const group_change& change) {
  const auto leader = change.term ? change.term->leader : std::nullopt;
  const auto member = change.member ? std::optional{change.member->id} : leader;
  return {
      {"index", change.index.value()},
      {"change", std::string(kind_of(change))},
      or_null("member", member),
      change.member && change.kind != group_change_kind::left ? field{"data", change.member->data}
                                                              : field{"data", {}}};
}

subscription print_changes(const group& of, const arguments& /*a*/, const line_sink& print) {
  return of.on_change([print](const group_change& e) { print(line_of(e)); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<group, arguments> verbs{
      app, exit_code, "group", "A group of members with data, messages and a leader"};
  verbs.add_program(
      "join",
      "Be a member for as long as a command runs, which has the member's id in ATOMIX_MEMBER. "
      "After\n"
      "an outage the member joins again. Exit codes: the command's; 128 + signal; 127: not found;\n"
      "126: not executable; 1: not joined",
      {takes::option(
           "--member",
           &arguments::member,
           "Id of the member; without it the cluster gives one",
           {.check = must_be::text(resources::group::machine::member_id_bytes_max)}),
       takes::option("--data", &arguments::data, "Data that others see, such as its address"),
       takes::option(
           "--stays", &arguments::stays, "Stay a member this long after the session has ended"),
       takes::command,
       takes::new_sessions},
      join);
  verbs.add_with_client(
      "members",
      "Print the members with their data, in the order of joining",
      {takes::level, takes::no_header},
      print_members);
  verbs.add_with_client(
      "leader",
      "Print the leader and its term; exit code 1 if there is no member",
      {takes::level, takes::no_header, takes::no_as_answer},
      print_leader);
  verbs.add(
      "remove",
      "Remove a member; exit code 1 if there is none of that id",
      {takes::required("MEMBER", &arguments::member, "Its id"), takes::no_as_answer},
      [](auto& g, auto& a) { return finish(a, g.remove_member(a.member)); });
  verbs.add(
      "send",
      "Send a message to all members, print their answers; exit code 1 if one failed or there is "
      "none",
      {takes::required("TOPIC", &arguments::topic, "Topic of the message"),
       takes::value("The message"),
       takes::option(
           "--to",
           &arguments::member,
           "Only to the member of this id",
           {.check = must_be::not_empty()}),
       takes::option("--next", &arguments::to_next, "Only to one that is there, each in turn"),
       takes::rule(check_receivers),
       takes::no_header,
       takes::no_as_answer},
      send);
  verbs.add_delete_unless_held();
  verbs.add_follow("watch", "Print each change: log index, kind, member, data", print_changes);
}

bench_operation bench_write(const client& c) {
  const auto g = c.get<group>("bench group");
  static_cast<void>(g.join().get());
  return [g](std::uint64_t number, std::function<void(bool)> done) {
    g.update(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::group_command

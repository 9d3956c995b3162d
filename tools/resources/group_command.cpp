// SPDX-License-Identifier: Apache-2.0
// `atomix group VERB NAME ...`
#include "resources/group/group.hpp"

#include <memory>
#include <utility>

#include "tools/cli/arguments.hpp"
#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/follow.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/cli/value_argument.hpp"
#include "tools/jobs/held_command.hpp"

namespace atomix::tools::group_command {
namespace {

struct arguments : follow_arguments {
  std::string member;
  std::string data;
  std::string topic;
  std::string text;
  bool to_next = false;
  std::chrono::milliseconds stays{0};
  std::vector<std::string> command;
  consistency level = consistency::atomic;
};

/// A member for as long as the command runs. Nothing is lost if the cluster is out of reach: it
/// joins again by itself.
class member_for_command final : public held_for_command {
 public:
  member_for_command(const client& c, const arguments& a)
      : arguments_(a), group_(c.get<group>(a.name)) {
    removals_ = group_.on_removed([](const std::string& id) {
      say("The member '" + id + "' was removed from the group; the command goes on.");
    });
  }

  std::optional<int> acquire(const signal_source& /*signals*/) override {
    group_membership as;
    as.id = arguments_.member;
    as.data = arguments_.data;
    as.stays = arguments_.stays;
    auto joined = await(group_.join(std::move(as)), arguments_.timeout);
    if (!joined.ok()) {
      fail(joined.status());
      return arguments_.failed;
    }
    id_ = joined->id;
    return std::nullopt;
  }
  [[nodiscard]] std::pair<std::string, std::string> variable() const override {
    return {"ATOMIX_MEMBER", id_};
  }
  [[nodiscard]] std::string_view as_said() const override { return "the member stays"; }
  [[nodiscard]] const lock_loss& loss() const override { return never_; }
  void release(std::chrono::milliseconds patience) override {
    const absl::StatusOr<bool> left = await(group_.leave(), patience);
    if (!left.ok()) say("The member did not leave; it does when its session has timed out.");
  }

 private:
  const arguments& arguments_;
  group group_;
  listening removals_;
  lock_loss never_;
  std::string id_;
};

void add_join(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun,
      "join",
      "Be a member for as long as a command runs, which has the member's id in ATOMIX_MEMBER. "
      "After\n"
      "an outage the member joins again. Exit codes: the command's; 128 + signal; 127: not found;\n"
      "126: not executable; 1: not joined",
      *a);
  verb.add_option("--member", a->member, "Id of the member; without it the cluster gives one");
  verb.add_option("--data", a->data, "Data that others see, such as its address");
  add_duration(verb, "--stays", a->stays, "Stay a member this long after the session has ended");
  const CLI::Option* command =
      verb.add_option("COMMAND", a->command, "After `--`: the program and its arguments; no shell")
          ->required();
  verb.callback([a, command, &exit_code] {
    arguments given = *a;
    given.reopen = true;
    given.name = without_mark(a->name);
    given.command.clear();
    for (const std::string& argument : command->results())
      given.command.push_back(without_mark(argument));
    exit_code = run_while_held(given, given.command, [&given](const client& c) {
      return std::make_unique<member_for_command>(c, given);
    });
  });
}

void add_members(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb =
      add_verb(noun, "members", "Print the members with their data, in the order of joining", *a);
  add_consistency(verb, a->level);
  add_no_header(verb, a->output);
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    const auto all = await(c.get<group>(args.name).members(args.level), args.timeout);
    if (!all.ok()) return show(args, all.status());
    std::vector<record> lines;
    for (const group_member& m : *all) {
      lines.push_back(
          {{"member", m.id},
           {"status", std::string(m.is_away ? "away" : "here")},
           {"data", m.data}});
    }
    print_table(args.output, {"member", "status", "data"}, lines);
    return static_cast<int>(exit_ok);
  });
}

void add_leader(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun, "leader", "Print the leader and its term; exit code 1 if there is no member", *a);
  a->failed = exit_no_answer;
  add_consistency(verb, a->level);
  add_no_header(verb, a->output);
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    const auto now = await(c.get<group>(args.name).leader(args.level), args.timeout);
    if (!now.ok()) return show(args, now.status());
    if (!now->leader) return static_cast<int>(exit_no);
    print_table(
        args.output, {"member", "term"}, {{{"member", *now->leader}, {"term", now->term.value()}}});
    return static_cast<int>(exit_ok);
  });
}

void add_remove(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb =
      add_verb(noun, "remove", "Remove a member; exit code 1 if there is none of that id", *a);
  a->failed = exit_no_answer;
  verb.add_option("MEMBER", a->member, "Its id")->required();
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    return finish(args, c.get<group>(args.name).remove_member(args.member));
  });
}

void add_send(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun,
      "send",
      "Send a message to all members, print their answers; exit code 1 if one failed or there is "
      "none",
      *a);
  a->failed = exit_no_answer;
  verb.add_option("TOPIC", a->topic, "Topic of the message")->required();
  add_value(verb, a->text, "The message");
  verb.add_option("--to", a->member, "Only to the member of this id");
  verb.add_flag("--next", a->to_next, "Only to one that is there, each in turn");
  add_no_header(verb, a->output);
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    const group g = c.get<group>(args.name);
    std::vector<group_reply> answers;
    if (args.to_next || !args.member.empty()) {
      const auto one = await(
          args.to_next ? g.send_to_next(args.topic, args.text)
                       : g.send_to(args.member, args.topic, args.text),
          args.timeout);
      if (!one.ok()) return show(args, one.status());
      answers = {*one};
    } else {
      const auto all = await(g.send(args.topic, args.text), args.timeout);
      if (!all.ok()) return show(args, all.status());
      answers = *all;
    }
    bool is_well = !answers.empty();
    std::vector<record> lines;
    for (const group_reply& each : answers) {
      is_well = is_well && each.content.ok();
      const std::string text =
          each.content.ok() ? *each.content : std::string(each.content.status().message());
      lines.push_back(
          {{"member", each.member},
           {"answer", std::string(each.content.ok() ? "ok" : "failed")},
           {"text", text}});
    }
    print_table(args.output, {"member", "answer", "text"}, lines);
    return static_cast<int>(is_well ? exit_ok : exit_no);
  });
}

void add_delete(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(noun, "delete", "Delete the resource with its listeners", *a);
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    return finish(args, c.get<group>(args.name).remove());
  });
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
      member ? field{"member", *member} : field{"member", {}},
      change.member && change.kind != group_change_kind::left ? field{"data", change.member->data}
                                                              : field{"data", {}}};
}

subscription print_changes(const group& of, const line_sink& print) {
  return of.on_change([print](const group_change& change) { print(line_of(change)); });
}

void add_watch(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(noun, "watch", "Print each change: log index, kind, member, data", *a);
  add_follow(verb, *a);
  verb.callback([a, &exit_code] {
    exit_code = follow(*a, [&](const client& c, const line_sink& print) {
      return print_changes(c.get<group>(a->name), print);
    });
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "group", "A group of members with data, messages and a leader");
  add_join(noun, exit_code);
  add_members(noun, exit_code);
  add_leader(noun, exit_code);
  add_remove(noun, exit_code);
  add_send(noun, exit_code);
  add_delete(noun, exit_code);
  add_watch(noun, exit_code);
}

bench_operation bench_write(const client& c) {
  const auto g = c.get<group>("bench group");
  static_cast<void>(g.join().get());
  return [g](std::uint64_t number, std::function<void(bool)> done) {
    g.update(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::group_command

// SPDX-License-Identifier: Apache-2.0
// `atomix topic VERB NAME ...`
#include "resources/topic/topic.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/value_argument.hpp"
#include "tools/resources/resource_verbs.hpp"

namespace atomix::tools::topic_command {
namespace {

struct arguments : follow_arguments {
  std::string message;
  bool wait = false;
  consistency level = consistency::atomic;
};

record line_of(const topic<>::message& m) {
  return {
      {"number", m.number.value()},
      m.content.ok() ? field{"value", *m.content} : field{"value", {}}};
}

subscription print_messages(const topic<>& of, const line_sink& print) {
  return of.subscribe([print](const topic<>::message& m) { print(line_of(m)); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "topic", "Messages for all clients that are subscribed");
  resource_verbs<topic<>, arguments> verbs{noun, exit_code};
  verbs.add(
      "publish",
      "Publish a message, print how many clients it is sent to",
      [](CLI::App& verb, arguments& into) {
        add_value(verb, into.message, "The message");
        verb.add_flag("--wait", into.wait, "Until all of them have handled it");
      },
      [](const topic<>& t, const arguments& a) {
        return finish(a, a.wait ? t.publish_and_wait(a.message) : t.publish(a.message));
      });
  verbs.add(
      "subscribers",
      "Print how many clients are subscribed",
      [](CLI::App& verb, arguments& into) { add_consistency(verb, into.level); },
      [](const topic<>& t, const arguments& a) { return finish(a, t.subscribers(a.level)); });
  verbs.add_follow_verb(
      "subscribe", "Print each message: its number and its content", print_messages);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return [t = c.get<topic<>>("bench topic")](std::uint64_t number, std::function<void(bool)> done) {
    t.publish(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::topic_command

// SPDX-License-Identifier: Apache-2.0
// `atomix topic VERB NAME ...`
#include "resources/topic/topic.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/resource_verbs.hpp"

namespace atomix::tools::topic_command {
namespace {

struct arguments : verb_arguments {
  bool wait = false;
};

int publish(const topic<>& t, const arguments& a) {
  return finish(a, a.wait ? t.publish_and_wait(a.value) : t.publish(a.value));
}

subscription print_messages(const topic<>& of, const arguments& /*a*/, const line_sink& print) {
  return of.subscribe([print](const topic<>::message& m) {
    print(
        {{"number", m.number.value()},
         m.content.ok() ? field{"value", *m.content} : field{"value", {}}});
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<topic<>, arguments> verbs{
      app, exit_code, "topic", "Messages for all clients that are subscribed"};
  verbs.add(
      "publish",
      "Publish a message, print how many clients it is sent to",
      {takes::value("The message"),
       takes::option("--wait", &arguments::wait, "Until all of them have handled it")},
      publish);
  verbs.add(
      "subscribers", "Print how many clients are subscribed", {takes::level}, [](auto& t, auto& a) {
        return finish(a, t.subscribers(a.level));
      });
  verbs.add_follow("subscribe", "Print each message: its number and its content", print_messages);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return [t = c.get<topic<>>("bench topic")](std::uint64_t number, std::function<void(bool)> done) {
    t.publish(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::topic_command

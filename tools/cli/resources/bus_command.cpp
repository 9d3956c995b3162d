// SPDX-License-Identifier: Apache-2.0
// `atomix bus VERB NAME ...`
#include "resources/bus/bus.hpp"
#include "resources/bus/machine.hpp"
#include "resources/handle/direct_errors.hpp"

#include <absl/strings/str_cat.h>

#include <atomic>

#include "tools/cli/address_check.hpp"
#include "tools/cli/bench_operation.hpp"
#include "tools/cli/jobs/message_commands.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"
#include "tools/cli/service_end.hpp"

namespace atomix::tools::bus_command {
namespace {

struct arguments : verb_arguments {
  std::string topic;
  std::string listen = "127.0.0.1:0";
};

text_check topic_check() {
  return must_be::text(resources::bus::machine::topic_bytes_max);
}

int print_routes(const bus& b, const arguments& a) {
  const auto all = await(b.routes(a.level), a.timeout);
  return show_table(a, all, {"topic", "address"}, [](const bus_route& route) {
    return table_row{route.topic, route.address};
  });
}

int send(const bus& b, const arguments& a) {
  const auto answer = await(b.send(a.topic, a.value, a.timeout), a.timeout * 2);
  const absl::Status& how = answer.status();
  // The consumer's own error is an answer, so it is shown without a note about the outcome.
  if (resources::is_error_of_service(how)) return fail(how);
  if (absl::IsNotFound(how)) return fail(how);  // the topic has no consumer
  if (!how.ok()) return show(a, how);
  return show(a, absl::StatusOr<std::optional<std::string>>{*answer});
}

int serve(const client& c, const arguments& a, const stop_signals& signals) {
  const bus here = c.get<bus>(a.name);
  const absl::StatusOr<std::string> address = await(here.open(a.listen), a.timeout);
  if (!address.ok()) return fail(a, address.status());
  const auto commands = std::make_shared<message_commands>(a.command);
  const bus_consumer consumer =
      here.consume(a.topic, [commands](const std::string& message) -> absl::StatusOr<std::string> {
        const promise<std::string> answer;
        commands->add(message, [answer](absl::StatusOr<std::string> printed) {
          answer.set(std::move(printed));
        });
        return answer.get_future().get();
      });
  const absl::Status ready = await(consumer.ready(), a.timeout);
  if (!ready.ok()) return show(a, ready);
  say(absl::StrCat("serving at ", *address, "; Ctrl-C ends it."));
  const auto is_refused = std::make_shared<std::atomic<bool>>(false);
  stop_if_refused(c, consumer, [commands, is_refused] {
    *is_refused = true;
    commands->stop();
  });
  commands->run(signals);
  return *is_refused ? exit_failed : exit_ok;
}

// Runs one command at a time, until a signal comes.
int serve_bus(const arguments& a) {
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) { return serve(c, a, signals); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<bus, arguments> verbs{
      app, exit_code, "bus", "Requests from client to client, not through the cluster"};
  verbs.add_program(
      "serve",
      "Run a command for each message of a topic: the message is on its standard input, its "
      "output\nis the answer. Another exit code than 0 is an error for the sender",
      {takes::required("TOPIC", &arguments::topic, "Topic of the messages", topic_check()),
       takes::option(
           "--listen",
           &arguments::listen,
           "Address that others send to; port 0: a free one",
           {.shows_default = true, .type_name = "HOST:PORT", .check = must_be::address()}),
       takes::command,
       takes::new_sessions},
      serve_bus);
  verbs.add(
      "send",
      "Send a message to one consumer of its topic, and print the answer; exit code 1 if there is "
      "no\n"
      "consumer or it answers with an error",
      {takes::required("TOPIC", &arguments::topic, "Topic of the message", topic_check()),
       takes::value("The message"),
       takes::no_as_answer},
      send);
  verbs.add(
      "routes",
      "Print the consumers and their topics",
      {takes::level, takes::no_header},
      print_routes);
  verbs.add_delete();
}

// The messages themselves do not go through the cluster.
bench_operation bench_write(const client& c) {
  const auto b = c.get<bus>("bench bus");
  const auto address = b.open("127.0.0.1:0").get();
  const auto consumer = std::make_shared<bus_consumer>(
      b.consume("echo", [](const std::string& message) { return message; }));
  static_cast<void>(consumer->ready().get());
  return [b, consumer](std::uint64_t number, std::function<void(bool)> done) {
    b.send("echo", std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::bus_command

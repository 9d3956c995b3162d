// SPDX-License-Identifier: Apache-2.0
// `atomix bus VERB NAME ...`
#include "resources/bus/bus.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/kept_arguments.hpp"
#include "tools/cli/value_argument.hpp"
#include "tools/resources/bus_server.hpp"
#include "tools/resources/resource_verbs.hpp"

namespace atomix::tools::bus_command {
namespace {

struct arguments : follow_arguments {
  std::string topic;
  std::string message;
  consistency level = consistency::atomic;
};

int print_routes(const bus& b, const arguments& a) {
  const auto all = await(b.routes(a.level), a.timeout);
  if (!all.ok()) return show(a, all.status());
  std::vector<record> lines;
  for (const bus_route& each : *all)
    lines.push_back({{"topic", each.topic}, {"address", each.address}});
  print_table(a.output, {"topic", "address"}, lines);
  return exit_ok;
}

int send(const bus& b, const arguments& a) {
  const auto answer = await(b.send(a.topic, a.message, a.timeout), a.timeout * 2);
  if (!answer.ok()) return show(a, answer.status());
  return show(a, absl::StatusOr<std::optional<std::string>>{*answer});
}

void add_serve(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<bus_server_arguments>();
  CLI::App& verb = add_verb(
      noun,
      "serve",
      "Run a command for each message of a topic: the message is on its standard input, its "
      "output\n"
      "is the answer. Another exit code than 0 is an error for the sender",
      *a);
  verb.add_option("TOPIC", a->topic, "Topic of the messages")->required();
  verb.add_option("--listen", a->listen, "Address that others send to; port 0: a free one")
      ->type_name("HOST:PORT")
      ->capture_default_str();
  const CLI::Option* command =
      verb.add_option("COMMAND", a->command, "After `--`: the program and its arguments; no shell")
          ->required();
  verb.callback([a, command, &exit_code] {
    bus_server_arguments given = *a;
    given.reopen = true;
    given.name = without_mark(a->name);
    given.topic = without_mark(a->topic);
    given.command.clear();
    for (const std::string& argument : command->results())
      given.command.push_back(without_mark(argument));
    exit_code = serve_bus(given);
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "bus", "Requests from client to client, not through the cluster");
  add_serve(noun, exit_code);
  resource_verbs<bus, arguments> verbs{noun, exit_code};
  verbs.add(
      "send",
      "Send a message to one consumer of its topic, and print the answer",
      [](CLI::App& verb, arguments& into) {
        verb.add_option("TOPIC", into.topic, "Topic of the message")->required();
        add_value(verb, into.message, "The message");
      },
      send);
  verbs.add(
      "routes",
      "Print the consumers and their topics",
      [](CLI::App& verb, arguments& into) {
        add_consistency(verb, into.level);
        add_no_header(verb, into.output);
      },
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

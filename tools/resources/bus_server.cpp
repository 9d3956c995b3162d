// SPDX-License-Identifier: Apache-2.0
#include "tools/resources/bus_server.hpp"

#include "resources/bus/bus.hpp"

#include <absl/strings/str_cat.h>

#include <memory>

#include "tools/jobs/message_commands.hpp"

namespace atomix::tools {
namespace {

int serve(const client& c, const bus_server_arguments& a, const stop_signals& signals) {
  const bus here = c.get<bus>(a.name);
  const absl::StatusOr<std::string> address = await(here.open(a.listen), a.timeout);
  if (!address.ok()) return fail(address.status());
  const auto commands = std::make_shared<message_commands>(a.command, command_output::returned);
  const bus_consumer consumer =
      here.consume(a.topic, [commands](const std::string& message) -> absl::StatusOr<std::string> {
        const promise<std::string> answer;
        commands->add(message, {}, [answer](absl::StatusOr<std::string> printed) {
          answer.set(std::move(printed));
        });
        return answer.get_future().get();
      });
  const absl::Status ready = await(consumer.ready(), a.timeout);
  if (!ready.ok()) return show(a, ready);
  say(absl::StrCat("serving at ", *address, "; Ctrl-C ends it."));
  commands->run(signals);
  return exit_ok;
}

}  // namespace

int serve_bus(const bus_server_arguments& a) {
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) { return serve(c, a, signals); });
}

}  // namespace atomix::tools

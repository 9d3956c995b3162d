// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/command_view.hpp"

#include "actors/base/call_contents.hpp"

#include "net/flat_message.hpp"
#include "resources/session.pb.h"

namespace atomix::actors {

std::optional<command_view> command_view::in(const shared_bytes& entry) {
  command_content c;
  if (!net::protobuf_wire::read_flat_in<command_content::field>(entry.view(), c))
    return std::nullopt;
  const auto offset = static_cast<std::size_t>(c.operation.data() - entry.view().data());
  return command_view{
      session_id{c.session},
      c.sequence,
      c.resource,
      c.type,
      entry.slice(offset, c.operation.size()),
      c.replies_seen,
      c.events_seen,
      c.caller,
      c.unless_held != 0};
}

command_view command_view::of(const log::Command& parsed) {
  return {
      session_id{parsed.session()},
      parsed.sequence(),
      parsed.resource(),
      parsed.type(),
      shared_bytes{parsed.operation()},
      parsed.replies_seen(),
      parsed.events_seen(),
      parsed.caller(),
      parsed.unless_held()};
}

}  // namespace atomix::actors

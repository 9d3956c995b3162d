// SPDX-License-Identifier: Apache-2.0
/// \file Registers a client for work that it does for others, such as taking tasks.
#pragma once

#include "resources/handle/listen_operations.hpp"
#include "resources/handle/subscription.hpp"
#include "resources/machine/machine.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

namespace atomix::resources {

/// A subscription by the commands `begin` and `end` of `Machine`, which have a field `listener`. If
/// the resource is deleted, the machine says so with the event `Dismissed`, and the subscription
/// sends `begin` again: like any use, that creates the resource again. `on_event` gets the number
/// of the listener and each event. It gets `Dismissed` after `begin` was sent again.
template <class Machine, class Dismissed, class Begin, class End>
[[nodiscard]] subscription register_for(
    const std::shared_ptr<invoker>& session,
    const resource_name& resource,
    const Begin& begin,
    const End& end,
    std::function<void(std::uint64_t listener, std::string_view event)> on_event) {
  const auto number = std::make_shared<std::uint64_t>(0);
  auto operations = listen_operations_of<typename Machine::commands>(begin, end);
  operations.listen = [number, encode = std::move(operations.listen)](listener_id listener) {
    if (*number == 0) *number = listener.value();  // it never changes, and other threads read it
    return encode(listener);
  };
  operations.needs_write = !op_position<typename Machine::read_commands, Begin>::found;
  operations.is_dismissal = [](listener_id listener, std::string_view event) {
    const auto gone = decode_as<typename Machine::events, Dismissed>(event);
    return gone && gone->listener() == listener.value();
  };
  return {
      session,
      resource,
      std::move(operations),
      [number, on_event = std::move(on_event)](index_t /*at*/, std::string_view event) {
        on_event(*number, event);
      }};
}

}  // namespace atomix::resources

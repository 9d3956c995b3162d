// SPDX-License-Identifier: Apache-2.0
/// \file What a host needs to publish the messages in its machine's list of events.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"

#include <cstddef>
#include <optional>
#include <typeinfo>

namespace atomix::resources {

struct event_audience {
  /// Returns the position of an event in the machine's list; nothing if it is not there.
  std::optional<std::size_t> (*position_of)(const google::protobuf::MessageLite&) = nullptr;
  const listeners* all = nullptr;  ///< null: the machine keeps its listeners itself
};

template <class... Events>
[[nodiscard]] event_audience audience_of(op_list<Events...> /*list*/, const listeners* all) {
  const auto position_of = []([[maybe_unused]] const google::protobuf::MessageLite& event) {
    std::size_t position = 0;
    const bool is_listed = ((typeid(event) == typeid(Events) || (++position, false)) || ...);
    return is_listed ? std::optional{position} : std::nullopt;
  };
  return {position_of, all};
}

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file Protobuf messages from bytes.
#pragma once

#include "net/frame.hpp"

#include <optional>
#include <string_view>

namespace atomix::actors {

/// Returns nothing if the bytes are not a valid `Message`.
template <class Message>
[[nodiscard]] std::optional<Message> parse(std::string_view bytes) {
  std::optional<Message> message{std::in_place};
  if (!message->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) message.reset();
  return message;
}

template <class Message>
[[nodiscard]] std::optional<Message> parse(const net::frame& frame) {
  return parse<Message>(frame.payload.view());
}

}  // namespace atomix::actors

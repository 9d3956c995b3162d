// SPDX-License-Identifier: Apache-2.0
/// \file Direct connections between programs: see `context::listen` and `context::connect`.
#pragma once

#include "resources/handle/future.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace atomix {

/// Carries whole messages, in order and at most once. It closes when it is destroyed;
/// what was sent then has a second to leave.
class channel {
 public:
  /// `send` refuses a larger message.
  static constexpr std::size_t message_bytes_max = 4U << 20U;
  /// If more than this has arrived and was not received, the channel breaks.
  static constexpr std::size_t unread_bytes_max = 64U << 20U;
  /// `send` refuses messages while more than this waits to leave.
  static constexpr std::size_t unsent_bytes_max = 32U << 20U;

  channel() = default;
  channel(const channel&) = delete;
  channel& operator=(const channel&) = delete;
  virtual ~channel() = default;

  /// Does not wait. Ok does not mean that the message arrives: the channel may break first.
  /// Errors: invalid_argument – the message is too large; resource_exhausted – more than
  /// `unsent_bytes_max` wait, and nothing was sent; others – why the channel is broken.
  [[nodiscard]] virtual absl::Status send(std::string_view message) = 0;
  /// The next message. A call that is cancelled loses none. Errors: why the channel is broken.
  [[nodiscard]] virtual future<std::string> receive() = 0;
};

/// Accepts channels until it is destroyed.
class channel_listener {
 public:
  channel_listener() = default;
  channel_listener(const channel_listener&) = delete;
  channel_listener& operator=(const channel_listener&) = delete;
  virtual ~channel_listener() = default;

  /// "host:port", with the port that was picked for 0.
  [[nodiscard]] virtual std::string address() const = 0;
  /// Ready with the next incoming channel.
  [[nodiscard]] virtual future<std::shared_ptr<channel>> accept() = 0;
};

}  // namespace atomix

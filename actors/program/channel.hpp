// SPDX-License-Identifier: Apache-2.0
/// \file Direct connections between programs: see `context::listen` and `context::connect`.
#pragma once

#include "resources/handle/future.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace atomix {

/// Carries whole messages, in order and at most once. Destroying the channel closes it; pending
/// messages then have one second to be sent.
class channel {
 public:
  /// `send` refuses a larger message.
  static constexpr std::size_t message_bytes_max = 4U << 20U;
  /// The channel breaks if more than this many bytes have arrived and are still unread.
  static constexpr std::size_t unread_bytes_max = 64U << 20U;
  /// `send` refuses messages while more than this many bytes are waiting to be sent.
  static constexpr std::size_t unsent_bytes_max = 32U << 20U;

  channel() = default;
  channel(const channel&) = delete;
  channel& operator=(const channel&) = delete;
  virtual ~channel() = default;

  /// Does not wait. Ok does not mean that the message arrives: the channel may break first.
  /// Errors: invalid_argument – the message is too large; resource_exhausted – more than
  /// `unsent_bytes_max` wait, and nothing was sent; others – why the channel is broken.
  [[nodiscard]] virtual absl::Status send(std::string_view message) = 0;
  /// Returns the next message. Cancelling the call loses no message. Errors: why the channel broke.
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

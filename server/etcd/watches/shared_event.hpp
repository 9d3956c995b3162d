// SPDX-License-Identifier: Apache-2.0
/// \file An event is encoded once for all the watchers that get it.
#pragma once

#include "server/etcd/api.hpp"
#include "server/etcd/call.hpp"

#include <array>
#include <span>

namespace atomix::server::etcd {

class shared_event {
 public:
  using event = resources::store::proto::Event;

  explicit shared_event(event of) : event_(std::move(of)) {}

  [[nodiscard]] const event& get() const { return event_; }
  [[nodiscard]] std::int64_t revision() const { return event_.kv().mod_revision(); }
  /// Returns the event's size as a Protobuf message.
  [[nodiscard]] std::size_t size(bool with_previous);
  /// Returns the event encoded as an element of a response's events. The bytes count as memory of
  /// the member for as long as any call holds them.
  [[nodiscard]] const std::shared_ptr<const std::string>& bytes_for(call& c, bool with_previous);

 private:
  [[nodiscard]] std::string encode(encoding as, bool with_previous);

  event event_;
  std::array<std::size_t, 2> sizes_{};  // 0: not known yet
  // By encoding, then by `with_previous`.
  std::array<std::shared_ptr<const std::string>, 4> encoded_;
};

/// Sends `head` with these events.
/// Requires: `head` has a header and no events, and `events` is not empty.
void send_with_events(
    call& to,
    const api::WatchResponse& head,
    std::span<shared_event* const> events,
    bool with_previous);

}  // namespace atomix::server::etcd

// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::bus`: requests from one client to another that consumes their topic. They
/// go through `resources/handle/direct_port.hpp`.
#pragma once

#include "resources/handle/handle.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix {

/// One registered consumer: see `bus::routes`.
struct bus_route {
  std::string topic;    ///< the topic that it consumes
  std::string address;  ///< HOST:PORT of the consumer
};

/// Consumes a topic for as long as it lives, also in the next session if its own expires.
class bus_consumer {
 public:
  bus_consumer() = default;
  /// For the library. Programs call `bus::consume`.
  bus_consumer(subscription registration, listening service)
      : service_(std::move(service)), registration_(std::move(registration)) {}

  /// Ready when the cluster has registered the consumer.
  /// Errors: failed_precondition – the bus is not open; and those of a refused registration.
  /// Requires: not stopped.
  [[nodiscard]] future<void> ready() const { return registration_.ready(); }
  /// Calls `listener` if an access rule ends the registration. Requires: not stopped.
  void on_denied(std::function<void(const absl::Status&)> listener) const {
    registration_.on_denied(std::move(listener));
  }
  /// Stops consuming. A message that is being handled now is still finished.
  void stop() {
    registration_.cancel();
    service_.cancel();
  }

 private:
  listening service_;
  subscription registration_;
};

/// Requests and replies between clients.
/// Messages go over connections between the clients, not through the cluster: they are fast, and
/// can be lost. The cluster knows the consumers of a topic; consumers of one topic get messages in
/// turn. Thread-safe.
class bus : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "bus";
  /// Handles a message. The sender gets the returned answer or error.
  using consumer = std::function<absl::StatusOr<std::string>(const std::string& message)>;
  /// Handles a message. The sender gets the result of the future.
  using async_consumer = std::function<future<std::string>(const std::string& message)>;

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  bus(const std::shared_ptr<invoker>& session, const std::string& name);

  /// Listens for messages at HOST:PORT, where other clients can reach it, and returns that address.
  /// Port 0 picks a port that this client has opened at that host, or else a free one. Only
  /// consumers need this.
  /// Errors: failed_precondition – this handle is open already; invalid_argument – the client has
  ///         no TLS, and its cluster is on loopback, but the address is not; and those of
  ///         listening.
  [[nodiscard]] future<std::string> open(const std::string& address) const;
  /// Answers messages about `topic`, on the thread of callbacks. If this client has several
  /// consumers of the topic, the newest gets them. Requires: this client has opened the bus, by any
  /// handle.
  [[nodiscard]] bus_consumer consume(const std::string& topic, consumer answer) const;
  /// Like `consume`, for a consumer that answers later. The next message does not wait for the
  /// answer.
  [[nodiscard]] bus_consumer consume_async(const std::string& topic, async_consumer answer) const;

  /// Sends a message to one consumer and returns its answer. An unreachable consumer is skipped.
  /// Errors: not_found – no client consumes the topic; unavailable – no consumer was reached;
  ///         deadline_exceeded – no answer in time; internal – the consumer threw;
  ///         permission_denied – the access rules do not let this client write to the bus;
  ///         resource_exhausted – its answer has more than 32 MiB; and what the consumer answered.
  /// Certainty: unknown if a consumer may have handled the message, also if it answered an error.
  [[nodiscard]] future<std::string> send(
      const std::string& topic,
      std::string message,
      std::chrono::milliseconds timeout = std::chrono::seconds{5}) const;

  /// Returns the consumers in the order of their registration.
  [[nodiscard]] future<std::vector<bus_route>> routes(freshness level = {}) const;

 private:
  struct exchange;
  /// Returns nothing if the cached list of consumers is current. Otherwise subscribes to changes,
  /// and returns the number of changes so far.
  [[nodiscard]] std::optional<std::uint64_t> changes_not_seen() const;

  std::shared_ptr<exchange> exchange_;
};

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
/// \file The transport of one client, which a script controls: it loses or delays chosen responses,
/// as random faults of links do only rarely, or cuts the client off.
#pragma once

#include "net/transport.hpp"
#include "net/wire.pb.h"

#include <map>
#include <string>
#include <vector>

namespace atomix::sim {

class response_filter final : public net::transport, private net::connection_handler {
 public:
  explicit response_filter(net::transport& network) : network_(network) {}

  /// From now on responses of this kind wait here, and the others overtake them.
  void hold(wire::Response::BodyCase kind) { kind_ = kind; }
  [[nodiscard]] bool has_held() const { return !held_.empty(); }
  /// Passes the held responses on, and stops holding.
  void release();
  /// Drops the held responses, and stops holding.
  void drop();
  /// While it is muted, all that the client sends is lost.
  void set_muted(bool is_muted) { is_muted_ = is_muted; }

  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler& handler) override {
    return network_.listen(local, handler);
  }
  void stop_listening(const net::address& bound) override { network_.stop_listening(bound); }
  net::connection_id dial(const net::address& remote, net::connection_handler& handler) override;
  void send(net::connection_id connection, std::string frames) override;
  void close(net::connection_id connection) override;

 private:
  void opened(net::connection_id connection, const std::string& remote) override;
  void received(net::connection_id connection, std::vector<net::frame> frames) override;
  void closed(net::connection_id connection, const absl::Status& why) override;

  /// Keeps the responses of the chosen kind, and returns a frame with the others.
  [[nodiscard]] net::frame filter(net::connection_id connection, const net::frame& responses);

  net::transport& network_;
  std::map<net::connection_id, net::connection_handler*> dialled_;
  wire::Response::BodyCase kind_ = wire::Response::BODY_NOT_SET;
  std::map<net::connection_id, wire::ResponseBatch> held_;
  bool is_muted_ = false;
};

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file Sends a request to one server on a separate connection. It needs neither a session nor a
/// leader.
#pragma once

#include "actors/base/route.hpp"

#include "net/transport.hpp"
#include "net/wire.pb.h"

#include <absl/status/statusor.h>

#include <deque>
#include <functional>
#include <memory>

namespace atomix::actors {

using member_answer = std::function<void(const absl::StatusOr<wire::Response>&)>;

/// One connection for any number of questions that the server answers in order. Lives on the
/// actors' thread; destroying it closes the connection.
class member_connection final : private net::connection_handler {
 public:
  member_connection(net::transport& network, const route& server);
  ~member_connection() override;

  /// Calls `done` once, with the answer or with why the connection ended.
  void ask(wire::Request what, member_answer done);

 private:
  void opened(net::connection_id connection, const std::string& remote) override;
  void received(net::connection_id connection, std::vector<net::frame> frames) override;
  void closed(net::connection_id connection, const absl::Status& why) override;
  void send_questions(std::string bytes);
  void answer_next(const absl::StatusOr<wire::Response>& result);
  void end(const absl::Status& why);

  net::transport& network_;
  route route_;
  net::connection_id connection_;
  bool is_open_ = false;
  absl::Status ended_;
  wire::RequestBatch unsent_;
  std::deque<member_answer> waiting_;
};

/// Dials, asks, and calls `done` once. Dropping the result cancels the question. All of it happens
/// on the actors' thread.
[[nodiscard]] std::shared_ptr<void> ask_member(
    net::transport& network, const route& server, wire::Request what, member_answer done);

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
/// \file The server's end of a connection, with or without TLS, whose calls block until a deadline.
#pragma once

#include "net/tls_credentials.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

namespace atomix::tools {

class timed_socket {
 public:
  /// `socket` is non-blocking, and stays the caller's. `tls` is null for plain TCP.
  timed_socket(int socket, net::tls_credentials* tls);

  /// Sets the deadline for all calls that follow.
  void allow(std::chrono::milliseconds time);
  /// Appends at least one byte. False at the end, at the deadline, or after an error.
  [[nodiscard]] bool read_some(std::string& into);
  /// Gives up at the deadline, or after an error.
  void write(std::string_view bytes);
  /// Sends the end and waits for the client's. Unread bytes would make the kernel reset the
  /// connection, which can destroy the response.
  void finish();
  [[nodiscard]] const SSL* tls() const { return ssl_.get(); }

 private:
  /// After a call that has returned `result`: waits until it is worth repeating; false if it is
  /// not.
  [[nodiscard]] bool wait_to_repeat(long result, short events) const;

  int socket_;
  std::shared_ptr<SSL> ssl_;
  std::chrono::steady_clock::time_point deadline_;
};

}  // namespace atomix::tools

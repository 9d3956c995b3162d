// SPDX-License-Identifier: Apache-2.0
/// \file One end of a pair of connected sockets, between processes of one campaign.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::testing {

/// After an error, or the end of its peer, it sends and receives nothing.
class local_socket {
 public:
  [[nodiscard]] static std::pair<local_socket, local_socket> make_pair();

  local_socket() = default;
  local_socket(local_socket&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  local_socket& operator=(local_socket&& other) noexcept;
  ~local_socket();

  [[nodiscard]] bool is_open() const { return descriptor_ >= 0; }
  void send(std::string_view text) const;
  /// Returns nothing unless a whole text arrives.
  [[nodiscard]] std::optional<std::string> receive() const;
  /// Several processes may do this at once.
  void send_socket(local_socket other) const;
  /// Returns a closed one after the end.
  [[nodiscard]] local_socket receive_socket() const;
  /// Returns whether something has arrived, or the end has come.
  [[nodiscard]] bool await_input(std::chrono::milliseconds at_most) const;
  /// The peer sees the end, although forked processes still have this socket.
  void shut_down() const;

 private:
  explicit local_socket(int descriptor) : descriptor_(descriptor) {}

  [[nodiscard]] bool send_bytes(std::string_view bytes) const;
  [[nodiscard]] bool receive_bytes(void* into, std::size_t size) const;

  int descriptor_ = -1;
};

}  // namespace atomix::testing

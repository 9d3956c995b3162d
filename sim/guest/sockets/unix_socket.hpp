// SPDX-License-Identifier: Apache-2.0
/// \file Unix sockets: streams, datagrams and sequenced packets. They can pass descriptors.
#pragma once

#include "sim/guest/sockets/inbox.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::guest {

class unix_socket;

/// The bound sockets of a node, by their file or their abstract name.
using unix_names = std::map<std::string, std::weak_ptr<unix_socket>>;

class unix_socket final : public socket_file, public std::enable_shared_from_this<unix_socket> {
 public:
  /// `names` outlives the socket. `creator` is the process that makes it.
  unix_socket(const socket_kind& kind, unix_names& names, ucred creator)
      : socket_file(kind), names_(names), creator_(creator) {}
  ~unix_socket() override;

  /// Connects two new sockets.
  void pair_with(unix_socket& other);
  [[nodiscard]] ucred creator_of_peer() const { return creator_of_peer_; }

  void bind(const socket_name& name) override;
  void listen(std::size_t backlog) override;
  std::shared_ptr<socket_file> accept(std::uint64_t number) override;
  int connect(const socket_name& name) override;
  void shut_down(bool reading, bool writing) override;
  std::optional<socket_message> receive(word size, bool peeks) override;
  std::optional<word> send(std::string_view bytes, const envelope& with) override;

  [[nodiscard]] std::string own_name() const override;
  [[nodiscard]] std::optional<std::string> peer_name() const override { return peer_name_; }
  int take_error() override { return std::exchange(error_, 0); }
  [[nodiscard]] bool is_listening() const override { return backlog_.has_value(); }
  [[nodiscard]] word bytes_to_read() const override {
    return has_connections() ? inbox_.bytes() : inbox_.size_of_next();
  }
  [[nodiscard]] int events() const override;
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return edges_; }

 private:
  [[nodiscard]] bool has_connections() const { return kind().type != SOCK_DGRAM; }
  [[nodiscard]] word room() const;
  [[nodiscard]] std::shared_ptr<unix_socket> find(const socket_name& name) const;
  void set_peer(unix_socket& other);
  void end(bool reading, bool writing);

  unix_names& names_;
  ucred creator_;
  std::string name_;  // empty unless it is bound
  std::weak_ptr<unix_socket> peer_;
  std::optional<std::string> peer_name_;  // present once it is connected
  ucred creator_of_peer_{0, guest_user, guest_user};
  inbox inbox_;
  std::optional<std::size_t> backlog_;  // present while it listens
  std::deque<std::shared_ptr<unix_socket>> waiting_;
  int error_ = 0;
  bool is_reading_ended_ = false;
  bool is_writing_ended_ = false;
  std::uint64_t edges_ = 0;
};

}  // namespace atomix::guest

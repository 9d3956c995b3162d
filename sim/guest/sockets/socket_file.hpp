// SPDX-License-Identifier: Apache-2.0
/// \file What all sockets of a guest have in common. All functions throw `call_error`.
#pragma once

#include "sim/guest/files/open_file.hpp"
#include "sim/guest/sockets/socket_options.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

struct socket_name {
  std::string bytes = {};    ///< a `sockaddr`; empty: none
  std::string file_id = {};  ///< the file that the path of a Unix socket leads to
};

/// A `cmsghdr` and its data.
struct control_message {
  int level = 0;
  int type = 0;
  std::string bytes = {};
};

/// What goes with the bytes of a message.
struct envelope {
  socket_name other = {};  ///< the receiver of what is sent, and the sender of what is received
  std::vector<std::shared_ptr<open_file>> files = {};
  std::vector<control_message> controls = {};  ///< all but SCM_RIGHTS
};

struct socket_message {
  std::string bytes;
  envelope with = {};
};

struct socket_kind {
  int family = 0;
  int type = 0;
  int protocol = 0;
  std::uint64_t number = 0;  ///< of its inode
};

class socket_file : public open_file {
 public:
  explicit socket_file(const socket_kind& kind)
      : open_file(O_RDWR, "socket:[" + std::to_string(kind.number) + "]"),
        kind_(kind),
        options_(kind.family, kind.type) {}

  [[nodiscard]] const socket_kind& kind() const { return kind_; }
  [[nodiscard]] bool is_stream() const { return kind_.type == SOCK_STREAM; }
  [[nodiscard]] const socket_options& options() const { return options_; }
  virtual void set_options(const socket_options& all) { options_ = all; }

  virtual void bind(const socket_name& name) = 0;
  virtual void listen(std::size_t /*backlog*/) { throw call_error{EOPNOTSUPP}; }
  /// Returns null if the caller must wait. `number` is that of the new socket's inode.
  [[nodiscard]] virtual std::shared_ptr<socket_file> accept(std::uint64_t /*number*/) {
    throw call_error{EOPNOTSUPP};
  }
  /// Returns 0, or the error of a call that must not wait. A call that may wait tries again.
  [[nodiscard]] virtual int connect(const socket_name& name) = 0;
  virtual void shut_down(bool /*reading*/, bool /*writing*/) { throw call_error{EOPNOTSUPP}; }

  /// These two return nothing if the caller must wait. Only a stream heeds `size`.
  [[nodiscard]] virtual std::optional<socket_message> receive(word size, bool peeks) = 0;
  [[nodiscard]] virtual std::optional<word> send(std::string_view bytes, const envelope& with) = 0;
  /// Takes the next message of the error queue, if there is one.
  [[nodiscard]] virtual std::optional<socket_message> receive_error() { return std::nullopt; }

  [[nodiscard]] virtual std::string own_name() const = 0;
  /// Absent unless it is connected.
  [[nodiscard]] virtual std::optional<std::string> peer_name() const = 0;
  [[nodiscard]] virtual int take_error() { return 0; }
  [[nodiscard]] virtual bool is_listening() const { return false; }
  [[nodiscard]] virtual word unsent_bytes() const { return 0; }
  /// The MTU of the path to the peer.
  [[nodiscard]] virtual int path_mtu() const { throw call_error{EOPNOTSUPP}; }

  [[nodiscard]] file_status status() const final {
    return {S_IFSOCK | ACCESSPERMS, 4, kind_.number};
  }
  [[nodiscard]] moment time_limit(bool of_reads) const final {
    return options_.time_limit(of_reads);
  }
  std::optional<std::string> read(word size) final {
    if (size == 0) return std::string{};
    std::optional<socket_message> taken = receive(size, false);
    if (!taken) return std::nullopt;
    taken->bytes.resize(std::min(taken->bytes.size(), to_size(size)));
    return std::move(taken->bytes);
  }
  std::optional<word> write(std::string_view bytes) final { return send(bytes, {}); }

 private:
  socket_kind kind_;
  socket_options options_;
};

}  // namespace atomix::guest

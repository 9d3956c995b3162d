// SPDX-License-Identifier: Apache-2.0
// A socket of UDP.
#include "sim/guest/sockets/inbox.hpp"
#include "sim/guest/sockets/ip_socket.hpp"

#include <functional>
#include <optional>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

class udp_socket final : public ip_socket {
 public:
  using ip_socket::ip_socket;

  int connect(const socket_name& name) override {
    const bool disconnects = plain_from<sa_family_t>(name.bytes) == AF_UNSPEC;
    peer_ = disconnects ? std::nullopt : std::optional{destination_in(name)};
    port_binding wanted = binding();
    wanted.only_from = peer_;
    stack().rebind(binding(), std::move(wanted));
    return 0;
  }
  // Linux also ends the waits of a socket that is not connected.
  void shut_down(bool reading, bool writing) override {
    is_reading_ended_ = is_reading_ended_ || reading;
    is_writing_ended_ = is_writing_ended_ || writing;
    ++edges_;
    require(peer_.has_value(), ENOTCONN);
  }

  std::optional<socket_message> receive(word /*size*/, bool peeks) override {
    if (error_ != 0) throw call_error{take_error()};
    if (!inbox_.empty()) return inbox_.take_message(peeks);
    return is_reading_ended_ ? std::optional{socket_message{}} : std::nullopt;
  }
  std::optional<word> send(std::string_view bytes, const envelope& with) override {
    require(peer_ || !with.other.bytes.empty(), EDESTADDRREQ);
    const ip_port to = with.other.bytes.empty() ? *peer_ : destination_in(with.other);
    require(to.port != 0, EINVAL);
    require(bytes.size() <= (to.ip.is_v6() ? 65'527 : 65'507), EMSGSIZE);
    if (error_ != 0) throw call_error{take_error()};
    require(!is_writing_ended_, EPIPE);
    binding();
    stack().send({packet_kind::datagram, source_for(to), to, 0, std::string{bytes}});
    return std::ssize(bytes);
  }

  [[nodiscard]] std::string own_name() const override {
    return name_of(peer_ ? source_for(*peer_) : bound());
  }
  [[nodiscard]] std::optional<std::string> peer_name() const override {
    return peer_ ? std::optional{name_of(*peer_)} : std::nullopt;
  }
  int take_error() override { return std::exchange(error_, 0); }
  [[nodiscard]] word bytes_to_read() const override { return inbox_.size_of_next(); }
  [[nodiscard]] int events() const override {
    return POLLOUT | (inbox_.empty() ? 0 : POLLIN) | (is_reading_ended_ ? POLLIN | POLLRDHUP : 0)
           | (is_reading_ended_ && is_writing_ended_ ? POLLHUP : 0) | (error_ == 0 ? 0 : POLLERR);
  }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return edges_; }

 private:
  packet_sink receiver() override { return std::bind_front(&udp_socket::on_packet, this); }
  void on_packet(const packet& arrived) {
    const bool is_error = arrived.kind == packet_kind::unreachable;
    if (is_error ? !peer_ : inbox_.cost() > options().number(SOL_SOCKET, SO_RCVBUF)) return;
    is_error ? void(error_ = ECONNREFUSED) : inbox_.add({arrived.bytes, {{name_of(arrived.from)}}});
    ++edges_;
  }

  std::optional<ip_port> peer_;
  inbox inbox_;
  int error_ = 0;
  bool is_reading_ended_ = false;
  bool is_writing_ended_ = false;
  std::uint64_t edges_ = 0;
};

}  // namespace

std::shared_ptr<socket_file> make_udp_socket(const socket_kind& kind, ip_stack& stack) {
  return std::make_shared<udp_socket>(kind, stack);
}

}  // namespace atomix::guest

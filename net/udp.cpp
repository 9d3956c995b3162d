// SPDX-License-Identifier: Apache-2.0
#include "net/udp.hpp"

#include "net/tcp/tcp_connection.hpp"
#include "net/udp_names.hpp"

#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace atomix::net {
namespace {

using asio::ip::udp;

address address_of_sender(const udp::endpoint& from) {
  const asio::ip::address number = from.address();
  if (number.is_v4() || !number.to_v6().is_v4_mapped()) return {number.to_string(), from.port()};
  return {asio::ip::make_address_v4(asio::ip::v4_mapped, number.to_v6()).to_string(), from.port()};
}

absl::Status udp_bind_error(const std::error_code& error, const address& local) {
  const std::string start = "Cannot receive datagrams on " + local.to_string() + ": ";
  if (error == asio::error::address_in_use) {
    return absl::AlreadyExistsError(
        start + "the port is in use; stop the other process or choose another port.");
  }
  if (error == asio::error::no_descriptors) {
    return absl::ResourceExhaustedError(
        start + "this process has too many open files; raise its limit (ulimit -n).");
  }
  return absl::InvalidArgumentError(
      start + error.message() + "; choose an address of this machine, and a port from 1024 on.");
}

class udp_socket : public std::enable_shared_from_this<udp_socket> {
 public:
  udp_socket(asio::io_context& loop, std::shared_ptr<const datagram_transport::receiver> receiver)
      : socket_(loop), receiver_(std::move(receiver)) {}

  std::error_code bind(const udp::endpoint& at) {
    constexpr int kernel_bytes = 1 << 20;  // the kernel takes the smaller of this and its own limit
    std::error_code error;
    socket_.open(at.protocol(), error);
    if (error) return error;
    mark_ = keep_from_children(socket_.native_handle());
    socket_.set_option(udp::socket::receive_buffer_size{kernel_bytes}, error);
    socket_.non_blocking(true, error);
    if (!error) socket_.bind(at, error);
    if (!error) local_ = socket_.local_endpoint(error);
    return error;
  }

  void close() {
    mark_ = closed_in_children{};
    std::error_code ignored;
    socket_.close(ignored);
  }

  [[nodiscard]] std::uint16_t port() const { return local_.port(); }

  /// Returns false if this socket cannot reach the family of that address.
  bool send(udp::endpoint to, std::string_view bytes) {
    if (to.address().is_v4() && local_.address() == asio::ip::address_v6::any())
      to.address(asio::ip::make_address_v6(asio::ip::v4_mapped, to.address().to_v4()));
    if (to.protocol() != local_.protocol()) return false;
    std::error_code lost;
    socket_.send_to(asio::buffer(bytes), to, 0, lost);
    return true;
  }

  void receive() {
    socket_.async_receive_from(
        asio::buffer(buffer_),
        sender_,
        [weak = weak_from_this()](const std::error_code& error, std::size_t size) {
          if (const auto self = weak.lock()) self->on_received(error, size);
        });
  }

 private:
  // The receiver may close this socket.
  void on_received(const std::error_code& error, std::size_t size) {
    if (!error) (*receiver_)(address_of_sender(sender_), {buffer_.data(), size});
    if (socket_.is_open()) receive();
  }

  udp::socket socket_;
  closed_in_children mark_;
  std::shared_ptr<const datagram_transport::receiver> receiver_;
  udp::endpoint local_;
  udp::endpoint sender_;
  std::array<char, 65'536> buffer_{};
};

using udp_sockets = std::vector<std::shared_ptr<udp_socket>>;

// IPv4 goes first: a receiver that has bound 0.0.0.0 gets nothing over IPv6.
void send_to_one(
    const udp_sockets& from,
    const udp_names::addresses& to,
    std::uint16_t port,
    std::string_view bytes) {
  const auto try_sending = [&](const asio::ip::address& number) {
    return std::ranges::any_of(
        from, [&](const auto& socket) { return socket->send({number, port}, bytes); });
  };
  for (const bool is_v4 : {true, false}) {
    for (const asio::ip::address& number : to)
      if (number.is_v4() == is_v4 && try_sending(number)) return;
  }
}

class udp_port final : public datagram_port {
 public:
  udp_port(address local, udp_sockets sockets, std::shared_ptr<udp_names> names)
      : local_(std::move(local)),
        sockets_(std::make_shared<udp_sockets>(std::move(sockets))),
        names_(std::move(names)) {
    for (const auto& socket : *sockets_)
      socket->receive();
  }
  ~udp_port() override {
    for (const auto& socket : *sockets_)
      socket->close();
  }

  [[nodiscard]] const address& local() const override { return local_; }

  void send(const address& to, std::string_view bytes) override {
    std::error_code is_name;
    const asio::ip::address number = asio::ip::make_address(to.host, is_name);
    if (!is_name) return send_to_one(*sockets_, {number}, to.port, bytes);
    if (const auto* known = names_->find(to.host))
      return send_to_one(*sockets_, *known, to.port, bytes);
    names_->await(
        to.host,
        bytes.size(),
        [weak = std::weak_ptr{sockets_}, port = to.port, kept = std::string{bytes}](
            const udp_names::addresses& found) {
          if (const auto sockets = weak.lock()) send_to_one(*sockets, found, port, kept);
        });
  }

 private:
  address local_;
  std::shared_ptr<udp_sockets> sockets_;
  std::shared_ptr<udp_names> names_;
};

class udp_transport final : public datagram_transport {
 public:
  explicit udp_transport(asio::io_context& loop)
      : loop_(loop), names_(std::make_shared<udp_names>(loop.get_executor())) {}

  absl::StatusOr<std::unique_ptr<datagram_port>> bind(
      const address& local, receiver on_datagram) override {
    std::error_code is_name;
    const asio::ip::address number = asio::ip::make_address(local.host, is_name);
    const found_addresses found = is_name ? look_up(local.host) : found_addresses{{}, {number}};
    const auto shared = std::make_shared<const receiver>(std::move(on_datagram));
    address bound = local;
    std::error_code failure = found.error;
    udp_sockets sockets;
    for (const asio::ip::address& each : found.addresses) {
      auto socket = std::make_shared<udp_socket>(loop_, shared);
      failure = socket->bind({each, bound.port});
      if (failure == asio::error::address_in_use) return udp_bind_error(failure, local);
      if (failure) continue;  // the host may lack this address family
      bound.port = socket->port();
      sockets.push_back(std::move(socket));
    }
    if (sockets.empty()) return udp_bind_error(failure, local);
    return std::make_unique<udp_port>(std::move(bound), std::move(sockets), names_);
  }

 private:
  asio::io_context& loop_;
  std::shared_ptr<udp_names> names_;
};

}  // namespace

std::unique_ptr<datagram_transport> make_udp_transport(asio::io_context& loop) {
  return std::make_unique<udp_transport>(loop);
}

}  // namespace atomix::net

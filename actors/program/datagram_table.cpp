// SPDX-License-Identifier: Apache-2.0
#include "actors/program/datagram_table.hpp"

#include "actors/program/inbox.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {

class datagram_table::open_socket final : public datagram_socket {
 public:
  open_socket() = default;
  ~open_socket() override {  // NOLINT(bugprone-exception-escape): an exception ends the process
    close_port();
    arrived_.close(absl::CancelledError("the socket was closed"));
  }

  [[nodiscard]] std::string address() const override { return address_; }

  absl::Status send(std::string_view to, std::string_view bytes) override {
    if (bytes.size() > bytes_max) {
      return absl::InvalidArgumentError(
          absl::StrCat(
              "a datagram of ", bytes.size(), " bytes is larger than 65,507: use a channel"));
    }
    if (to != last_text_ || to.empty()) {
      auto parsed = net::parse_address(to);
      if (!parsed.ok()) return parsed.status();
      last_remote_ = *std::move(parsed);
      last_text_ = to;
    }
    if (port_ == nullptr) return absl::FailedPreconditionError("the program has ended");
    port_->send(last_remote_, bytes);
    return absl::OkStatus();
  }

  future<datagram> receive() override {
    if (!arrived_.unread().empty()) unread_bytes_ -= cost_of(arrived_.unread().front());
    return arrived_.take();
  }

  void use(std::unique_ptr<net::datagram_port> port) {
    address_ = port->local().to_string();
    port_ = std::move(port);
  }
  void close_port() { port_.reset(); }

  void add(datagram arrived) {
    const std::size_t cost = cost_of(arrived);
    if (unread_bytes_ <= unread_bytes_max && arrived_.put(std::move(arrived)))
      unread_bytes_ += cost;
  }

 private:
  static std::size_t cost_of(const datagram& one) { return one.bytes.size() + sizeof one; }

  std::unique_ptr<net::datagram_port> port_;
  std::string address_;
  std::string last_text_;  // the last receiver, which is not parsed again
  net::address last_remote_;
  inbox<datagram> arrived_;
  std::size_t unread_bytes_ = 0;
};

absl::StatusOr<std::shared_ptr<datagram_socket>> datagram_table::open(std::string_view address) {
  if (network_ == nullptr) return absl::FailedPreconditionError("the program has ended");
  const auto local = net::parse_address(address);
  if (!local.ok()) return local.status();
  auto made = std::make_shared<open_socket>();
  // The program's code must not run inside the transport.
  const auto hand_over = [this, weak = std::weak_ptr{made}](
                             const net::address& from, std::string bytes) {
    calls_.soon([weak, one = datagram{from.to_string(), std::move(bytes)}]() mutable {
      if (const auto socket = weak.lock()) socket->add(std::move(one));
    });
  };
  auto port = network_->bind(*local, hand_over);
  if (!port.ok()) return port.status();
  made->use(*std::move(port));
  std::erase_if(sockets_, [](const auto& each) { return each.expired(); });
  sockets_.emplace_back(made);
  return made;
}

void datagram_table::detach() {
  network_ = nullptr;
  for (const auto& each : std::exchange(sockets_, {}))
    if (const auto socket = each.lock()) socket->close_port();
}

}  // namespace atomix::actors

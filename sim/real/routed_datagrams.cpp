// SPDX-License-Identifier: Apache-2.0
#include "sim/real/routed_datagrams.hpp"

#include "sim/real/datagram_label.hpp"

#include <map>
#include <utility>

namespace atomix::sim::real {
namespace {

class routed_port final : public net::datagram_port {
 public:
  routed_port(host_routes routes, net::datagram_transport::receiver on_datagram)
      : routes_(std::move(routes)), on_datagram_(std::move(on_datagram)) {}

  absl::Status bind(net::datagram_transport& udp, const net::address& local) {
    const auto at = routes_.to_bind(local);
    if (!at.ok()) return at.status();
    auto bound = udp.bind(*at, std::bind_front(&routed_port::on_packet, this));
    if (!bound.ok()) return bound.status();
    port_ = *std::move(bound);
    shown_ = {local.host, port_->local().port};
    return absl::OkStatus();
  }

  [[nodiscard]] const net::address& local() const override { return shown_; }

  void send(const net::address& to, std::string_view bytes) override {
    if (const auto route = routes_.route_to(to)) return send_by_relay(*route, bytes);
    if (is_loopback(to)) port_->send(to, bytes);
  }

 private:
  using piece = datagram_label::piece;
  struct first_part {
    std::uint16_t serial = 0;
    std::string bytes;
  };

  void send_by_relay(host_port to, std::string_view bytes) {
    constexpr std::size_t most = datagram_label::part_bytes_max;
    const net::address relay = routes_.all().relay();
    datagram_label label{.serial = ++serial_};
    label.set_place(to);
    if (bytes.size() <= most) return port_->send(relay, label.before(bytes));
    label.part = piece::first;
    port_->send(relay, label.before(bytes.substr(0, most)));
    label.part = piece::second;
    port_->send(relay, label.before(bytes.substr(most)));
  }

  void on_packet(const net::address& sender, std::string bytes) {
    if (sender != routes_.all().relay()) return on_datagram_(sender, std::move(bytes));
    const auto label = datagram_label::take(bytes, routes_.all().hosts());
    if (!label) return;
    const net::address from = routes_.all().name_of(label->place());
    if (label->part == piece::whole) return on_datagram_(from, std::move(bytes));
    if (label->part == piece::first) {
      first_parts_[from] = {label->serial, std::move(bytes)};
      return;
    }
    const auto first = first_parts_.extract(from);
    if (first && first.mapped().serial == label->serial)
      on_datagram_(from, first.mapped().bytes + bytes);
  }

  host_routes routes_;
  net::datagram_transport::receiver on_datagram_;
  net::address shown_;
  std::uint16_t serial_ = 0;
  std::map<net::address, first_part> first_parts_;  // by source
  std::unique_ptr<net::datagram_port> port_;
};

class routed_datagrams final : public net::datagram_transport {
 public:
  routed_datagrams(net::datagram_transport& udp, host_routes routes)
      : udp_(udp), routes_(std::move(routes)) {}

  absl::StatusOr<std::unique_ptr<net::datagram_port>> bind(
      const net::address& local, receiver on_datagram) override {
    auto port = std::make_unique<routed_port>(routes_, std::move(on_datagram));
    if (absl::Status bound = port->bind(udp_, local); !bound.ok()) return bound;
    return port;
  }

 private:
  net::datagram_transport& udp_;
  host_routes routes_;
};

}  // namespace

std::shared_ptr<net::datagram_transport> route_datagrams(
    net::datagram_transport& udp, host_routes routes) {
  return std::make_shared<routed_datagrams>(udp, std::move(routes));
}

}  // namespace atomix::sim::real

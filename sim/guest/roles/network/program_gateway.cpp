// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/network/program_gateway.hpp"

#include "net/address.hpp"

#include <absl/strings/str_cat.h>
#include <poll.h>

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

template <class Ports>
void close_all_but(const std::vector<std::uint16_t>& open, Ports& ports) {
  std::erase_if(ports, [&](const auto& each) { return !std::ranges::contains(open, each.first); });
}

}  // namespace

program_gateway::program_gateway(context& node, guest_network& network, std::size_t position)
    : node_(node), network_(network), stack_(network.stack_of(position)) {
  network_.set_gateway(position, std::bind_front(&program_gateway::on_packet, this));
}

std::string program_gateway::name_of(const ip_port& program) const {
  const address_book& hosts = stack_.hosts();
  const std::size_t host = hosts.host_of(program.ip).value_or(hosts.size());
  return absl::StrCat(
      host < hosts.size() ? hosts.name_of(host) : program.ip.text(), ":", program.port);
}

// --- Ports

void program_gateway::follow_guest() {
  close_all_but(stack_.open_ports(true), listeners_);
  close_all_but(stack_.open_ports(false), datagram_ports_);
  for (const std::uint16_t port : stack_.open_ports(true))
    if (!listeners_.contains(port)) listen(port);
  for (const std::uint16_t port : stack_.open_ports(false))
    if (!datagram_ports_.contains(port)) open_datagrams(port);
  std::erase_if(bridges_, [](const auto& each) {
    return each.second.stream != nullptr && each.second.stream->is_over();
  });
}

void program_gateway::listen(std::uint16_t port) {
  const auto listener = node_.listen(name_of(own(port)));
  if (!listener.ok()) return;
  listeners_[port] = node_.on_accept(*listener, [this, port](std::shared_ptr<channel> accepted) {
    const std::uint64_t id = --last_connection_;
    // An accepted channel does not tell who has dialled it.
    const ip_port from{
        stack_.hosts().addresses_of(address_book::unknown_host).v4, static_cast<std::uint16_t>(id)};
    join({packet_kind::connect, from, own(port), id}, std::move(accepted));
  });
}

void program_gateway::open_datagrams(std::uint16_t port) {
  const auto socket = node_.open_datagrams(name_of(own(port)));
  if (!socket.ok()) return;
  const auto pass_on = [this, port](datagram arrived) {
    const net::address sender = net::parse_address(arrived.from).value();
    const address_book& hosts = stack_.hosts();
    const ip_port from{hosts.addresses_of(hosts.host_named(sender.host)).v4, sender.port};
    stack_.receive({packet_kind::datagram, from, own(port), 0, std::move(arrived.bytes)});
  };
  datagram_ports_[port] = {*socket, node_.on_datagram(*socket, pass_on)};
}

// --- Packets

void program_gateway::on_packet(const packet& sent) {
  using enum packet_kind;
  if (sent.kind == datagram && !sent.to.ip.is_v6()) {
    if (!datagram_ports_.contains(sent.from.port)) open_datagrams(sent.from.port);
    if (const auto from = datagram_ports_.find(sent.from.port); from != datagram_ports_.end())
      from->second.socket->send(name_of(sent.to), sent.bytes).IgnoreError();
    return;
  }
  const auto found = bridges_.find(sent.connection);
  if (found == bridges_.end()) {
    if (sent.kind == connect) dial(sent);
  } else if (found->second.stream != nullptr) {
    found->second.stream->receive(sent);
    pass_to_program(found->second);
  }
}

// Without an answer, the guest's next request dials again.
void program_gateway::dial(const packet& request) {
  bridges_[request.connection] = {};
  node_.connect(name_of(request.to))
      .then([this, request, alive = std::weak_ptr{is_alive_}](const auto& dialled) {
        if (alive.expired()) return;
        if (dialled.ok()) return join(request.answer(packet_kind::accept), *dialled);
        bridges_.erase(request.connection);
        if (!absl::IsDeadlineExceeded(dialled.status()))
          stack_.receive(request.answer(packet_kind::reset));
      });
}

void program_gateway::join(const packet& header, std::shared_ptr<channel> to_program) {
  const tcp_options sizes{channel::unread_bytes_max, channel::message_bytes_max};
  bridge& one = bridges_[header.connection];
  one.stream = std::make_shared<tcp_stream>(
      header, sizes, [&stack = stack_](const packet& each) { stack.receive(each); });
  one.to_program = std::move(to_program);
  one.reading = node_.on_message(
      one.to_program, [stream = one.stream](const absl::StatusOr<std::string>& message) {
        if (stream->is_over()) return;
        if (!message.ok()) return stream->close();
        if (stream->write(*message) != std::ssize(*message)) stream->abort();
      });
  one.stream->begin();
}

// A channel has no half-close, so the end of the guest's bytes closes it.
void program_gateway::pass_to_program(bridge& one) {
  tcp_stream& stream = *one.stream;
  if (one.to_program == nullptr) return;
  if (stream.unread() != 0) {
    const std::shared_ptr<channel> to = one.to_program;
    if (!to->send(*stream.read(channel::message_bytes_max, false)).ok()) stream.abort();
  }
  if ((stream.events() & POLLRDHUP) == 0) return;
  one.reading.cancel();
  one.to_program.reset();
  stream.close();
}

}  // namespace atomix::guest

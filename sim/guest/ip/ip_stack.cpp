// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/ip/ip_stack.hpp"

#include <algorithm>
#include <utility>

namespace atomix::guest {

// --- Ports

std::vector<std::shared_ptr<port_binding>> ip_stack::bindings_at(
    bool is_tcp, std::uint16_t port) const {
  std::vector<std::shared_ptr<port_binding>> found;
  for (auto [each, end] = bindings_.equal_range(port); each != end; ++each) {
    std::shared_ptr<port_binding> held = each->second.lock();
    if (held != nullptr && held->is_tcp == is_tcp) found.push_back(std::move(held));
  }
  return found;
}

bool ip_stack::is_free(const port_binding& wanted, const port_binding* own) const {
  return std::ranges::all_of(bindings_at(wanted.is_tcp, wanted.at.port), [&](const auto& other) {
    const bool is_listening = other->is_tcp && other->receive;
    return other.get() == own || !(other->covers(wanted.at.ip) || wanted.covers(other->at.ip))
           || (other->reuses_port && wanted.reuses_port)
           || (other->reuses_address && wanted.reuses_address && !is_listening);
  });
}

// A port is shared only if both sockets allow that.
void ip_stack::require_no_connection_at(const port_binding& wanted) {
  for (const auto& [key, stream] : streams_) {
    const tcp_options& other = stream->options();
    const bool is_shared = (other.reuses_address && wanted.reuses_address)
                           || (other.reuses_port && wanted.reuses_port);
    if (is_shared || !stream->holds_port() || stream->local().port != wanted.at.port
        || !wanted.covers(stream->local().ip))
      continue;
    if (stream->is_closed()) held_port_ = wanted.at.port;
    throw call_error{EADDRINUSE};
  }
}

std::shared_ptr<const port_binding> ip_stack::bind(port_binding wanted) {
  constexpr std::uint64_t first_port = 32'768;
  constexpr std::uint64_t ports = 28'232;
  require(wanted.at.ip.is_any() || is_own(wanted.at.ip), EADDRNOTAVAIL);
  const bool is_chosen = wanted.at.port != 0;
  for (std::uint64_t tries = 0; wanted.at.port == 0; ++tries) {
    require(tries < ports, EADDRINUSE);
    const auto port = static_cast<std::uint16_t>(first_port + ports_picked_++ % ports);
    if (bindings_at(wanted.is_tcp, port).empty()) wanted.at.port = port;
  }
  require(is_free(wanted, nullptr), EADDRINUSE);
  if (is_chosen && wanted.is_tcp) require_no_connection_at(wanted);
  auto held = std::make_shared<port_binding>(std::move(wanted));
  if (is_alive_) bindings_.emplace(held->at.port, held);
  return held;
}

void ip_stack::rebind(const port_binding& held, port_binding wanted) {
  require(is_free(wanted, &held), EADDRINUSE);
  has_listened_ |= wanted.is_tcp && wanted.receive && !wanted.at.ip.is_loopback();
  const auto all = bindings_at(held.is_tcp, held.at.port);
  const auto own = std::ranges::find(all, &held, &std::shared_ptr<port_binding>::get);
  if (own != all.end()) **own = std::move(wanted);
}

// The most specific sockets share the packets by the sender's port.
std::shared_ptr<port_binding> ip_stack::receiver_of(const packet& arrived) const {
  std::map<int, std::vector<std::shared_ptr<port_binding>>> by_rank;
  for (const auto& each : bindings_at(arrived.kind == packet_kind::connect, arrived.to.port)) {
    if (each->receive && each->covers(arrived.to.ip)
        && each->only_from.value_or(arrived.from) == arrived.from)
      by_rank[(each->only_from ? 0 : 2) + (each->at.ip.is_any() ? 1 : 0)].push_back(each);
  }
  if (by_rank.empty()) return nullptr;
  const auto& best = by_rank.begin()->second;
  return best[arrived.from.port % best.size()];
}

std::vector<std::uint16_t> ip_stack::open_ports(bool of_tcp) const {
  std::vector<std::uint16_t> ports;
  for (const auto& [port, each] : bindings_) {
    const std::shared_ptr<port_binding> held = each.lock();
    if (held != nullptr && held->is_tcp == of_tcp && held->receive && held->covers(own_.v4))
      ports.push_back(port);
  }
  return ports;
}

std::vector<listed_socket> ip_stack::tcp_sockets() const {
  std::vector<listed_socket> all;
  for (const auto& [port, each] : bindings_) {
    const std::shared_ptr<port_binding> held = each.lock();
    if (held != nullptr && held->is_tcp && held->receive)
      all.push_back({held->at, {}, held->inode});
  }
  for (const auto& [key, stream] : streams_) {
    if (stream->has_opened() && !stream->is_over())
      all.push_back({stream->local(), stream->remote()});
  }
  return all;
}

std::vector<listed_socket> ip_stack::udp_sockets() const {
  std::vector<listed_socket> all;
  for (const auto& [port, each] : bindings_) {
    const std::shared_ptr<port_binding> held = each.lock();
    if (held != nullptr && !held->is_tcp) all.push_back({held->at, held->only_from, held->inode});
  }
  return all;
}

// --- Packets

ip_address ip_stack::source_for(const ip_address& to) const {
  return to.is_loopback() ? ip_address::loopback(to.is_v6()) : own_.of(to.is_v6());
}

std::shared_ptr<tcp_stream> ip_stack::open(const packet& header, const tcp_options& options) {
  auto made = std::make_shared<tcp_stream>(header, options, std::bind_front(&ip_stack::send, this));
  streams_[{header.from, header.to, header.connection}] = made;
  is_alive_ ? made->begin() : made->drop(ECONNABORTED);
  return made;
}

std::shared_ptr<tcp_stream> ip_stack::connect(
    const ip_port& from, const ip_port& to, const tcp_options& options) {
  const std::size_t count = hosts_.size();
  require(is_own(to.ip) || hosts_.host_of(to.ip).value_or(count) < count, ENETUNREACH);
  require(is_own(to.ip) || !from.ip.is_loopback(), EINVAL);
  return open({packet_kind::connect, from, to, ++connections_ * count + host_}, options);
}

std::shared_ptr<tcp_stream> ip_stack::accept(const packet& request, const tcp_options& options) {
  return open(request.answer(packet_kind::accept), options);
}

void ip_stack::send(const packet& leaving) {
  if (!is_alive_ && leaving.kind == packet_kind::datagram) return;
  is_own(leaving.to.ip) ? void(receive(leaving)) : to_others_(leaving);
}

bool ip_stack::receive(const packet& arrived) {
  using enum packet_kind;
  if (diverted_ && arrived.to == diverted_place_) {
    diverted_(arrived);
    return true;
  }
  const auto found = streams_.find({arrived.to, arrived.from, arrived.connection});
  if (found != streams_.end() && !found->second->is_over()) {
    const std::shared_ptr<tcp_stream> stream = found->second;
    const std::uint64_t edges = stream->edges();
    stream->receive(arrived);
    if (stream->edges() != edges) tell_change();
    return true;
  }
  const bool is_for_port =
      arrived.kind == connect || arrived.kind == datagram || arrived.kind == unreachable;
  if (const auto receiver = is_for_port ? receiver_of(arrived) : nullptr) {
    receiver->receive(arrived);
    tell_change();
  } else if (arrived.kind == datagram) {
    // ICMP fills 576 bytes, and ICMPv6 1,280, with the headers (RFC 1812 and RFC 4443).
    packet refusal = arrived.answer(unreachable);
    refusal.bytes = arrived.bytes.substr(0, arrived.to.ip.is_v6() ? 1'184 : 520);
    send(refusal);
  } else if (arrived.kind != reset && arrived.kind != unreachable) {
    send(arrived.answer(reset));
  }
  return is_for_port;
}

void ip_stack::pass_time(moment elapsed) {
  std::erase_if(bindings_, [](const auto& each) { return each.second.expired(); });
  std::erase_if(streams_, [](const auto& each) { return !each.second->holds_port(); });
  for (const auto& [key, stream] : streams_) {
    const bool is_in_time_wait = stream->is_over();
    stream->pass_time(elapsed);
    if (stream->is_over() && !is_in_time_wait) tell_change();
  }
}

// --- Faults

void ip_stack::tell_change() const {
  if (on_change_) on_change_();
}

void ip_stack::begin_life(std::function<void()> on_change) {
  on_change_ = std::move(on_change);
  is_alive_ = true;
}

void ip_stack::end_life(bool has_power) {
  on_change_ = nullptr;
  is_alive_ = false;
  bindings_.clear();
  for (const auto& [key, stream] : streams_)
    has_power ? stream->close() : stream->drop(ECONNABORTED);
}

void ip_stack::forget_connections(const std::function<bool(std::size_t, std::uint64_t)>& forgets) {
  for (const auto& [key, stream] : streams_) {
    const std::size_t other = hosts_.host_of(stream->remote().ip).value_or(host_);
    if (other != host_ && stream->has_opened() && !stream->is_over()
        && forgets(other, std::get<2>(key)))
      stream->drop(ETIMEDOUT);
  }
  tell_change();
}

}  // namespace atomix::guest

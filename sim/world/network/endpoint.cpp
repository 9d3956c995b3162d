// SPDX-License-Identifier: Apache-2.0
// The transport of one simulated process.
#include "sim/world/network/network.hpp"

#include <utility>

namespace atomix::sim {

absl::StatusOr<net::address> endpoint::listen(
    const net::address& local, net::connection_handler& handler) {
  if (detached_) return absl::AbortedError("The process has ended.");
  return network_.listen(*this, local, handler);
}

void endpoint::stop_listening(const net::address& bound) {
  if (!detached_) network_.stop_listening(*this, bound);
}

net::connection_id endpoint::dial(const net::address& remote, net::connection_handler& handler) {
  dialled_.insert(remote.host);
  if (detached_) return net::connection_id{};
  return network_.dial(*this, remote, handler);
}

void endpoint::look_up_ahead(const net::address& remote) {
  if (!detached_ && network_.names_.answers(remote.host)) looked_up_.insert(remote.host);
}

void endpoint::send(net::connection_id connection, std::string frames) {
  if (!detached_) network_.send(*this, connection, std::move(frames));
}

std::size_t endpoint::unsent_bytes(net::connection_id connection) const {
  return network_.unsent_bytes(network::ref_of(connection));
}

void endpoint::close(net::connection_id connection) {
  if (!detached_) network_.close(*this, connection);
}

std::string endpoint::principal(net::connection_id connection) const {
  const network::end_ref end = network::ref_of(connection);
  return network_.find_open(end) == nullptr ? std::string{}
                                            : network_.find(end.other())->shown.name;
}

std::vector<std::string> endpoint::member_defects(
    net::connection_id connection, const std::string& host) const {
  if (principal(connection).empty()) return {};
  const certificate& other = network_.find(network::ref_of(connection).other())->shown;
  if (other.host.empty()) return {"it is not for servers"};
  if (!host.empty() && host != other.host) return {"it is not for " + host};
  return {};
}

void endpoint::pause_accepting() {
  if (!detached_) network_.pause_accepting(*this);
}

void endpoint::resume_accepting() {
  if (!detached_) network_.resume_accepting(*this);
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "net/tcp.hpp"

#include "net/tcp/tcp_connection.hpp"
#include "net/tcp/tcp_errors.hpp"
#include "net/tcp/tcp_listener.hpp"
#include "net/tcp/tcp_lookup.hpp"

#include <map>
#include <utility>

namespace atomix::net {
namespace {

using asio::ip::tcp;

class tcp_transport final : public transport {
 public:
  tcp_transport(asio::io_context& loop, const tcp_options& options)
      : all_(std::make_shared<tcp_connections>(loop, options)) {
    if (options.tls) all_->watch_credentials();
  }
  ~tcp_transport() override {
    listeners_.clear();
    all_->end();
  }

  absl::StatusOr<address> listen(const address& local, connection_handler& handler) override;

  void stop_listening(const address& bound) override { listeners_.erase(bound); }

  connection_id dial(const address& remote, connection_handler& handler) override {
    const auto connection = all_->add(handler, remote.to_string());
    connection->dial(remote);
    return connection->id();
  }
  // The answer is kept even if nobody waits for it.
  void look_up_ahead(const address& remote) override {
    if (!is_ip_address(remote.host))
      const tcp_lookup started{remote.host, all_->loop.get_executor(), nullptr};
  }
  void send(connection_id connection, std::string frames) override {
    if (const auto found = all_->find(connection)) found->send(std::move(frames));
  }
  void send_shared(connection_id connection, std::string frames, shared_bytes tail) override {
    if (const auto found = all_->find(connection)) found->send(std::move(frames), std::move(tail));
  }
  [[nodiscard]] std::size_t unsent_bytes(connection_id connection) const override {
    const auto found = all_->find(connection);
    return found ? found->waiting_bytes() : 0;
  }
  [[nodiscard]] std::chrono::milliseconds time_held_back(connection_id connection) const override {
    const auto found = all_->find(connection);
    return found ? found->time_held_back() : std::chrono::milliseconds{0};
  }
  void close(connection_id connection) override {
    if (const auto found = all_->find(connection)) found->close();
  }
  void pause_accepting() override {
    for (const auto& [bound, listener] : listeners_)
      listener->pause();
  }
  void resume_accepting() override {
    for (const auto& [bound, listener] : listeners_)
      listener->resume();
  }
  [[nodiscard]] std::string principal(connection_id connection) const override {
    const auto found = all_->find(connection);
    return found && found->tls() != nullptr ? peer_name(*found->tls()) : std::string{};
  }
  [[nodiscard]] std::vector<std::string> member_defects(
      connection_id connection, const std::string& host) const override {
    const auto found = all_->find(connection);
    if (!found || found->tls() == nullptr) return {};
    const certificates chain = verified_chain(*found->tls());
    if (chain.empty()) return {"it has not been verified"};
    return defects_for_member(chain, host);
  }
  [[nodiscard]] std::vector<queue_level> queues() const override { return all_->queues(); }

 private:
  std::shared_ptr<tcp_connections> all_;
  std::multimap<address, std::shared_ptr<tcp_listener>> listeners_;  // a name may have several
};

absl::StatusOr<std::vector<tcp::endpoint>> endpoints_of(const address& local) {
  std::error_code error;
  const auto number = asio::ip::make_address(local.host, error);
  if (!error) return std::vector{tcp::endpoint{number, local.port}};
  const found_addresses found = look_up(local.host);
  if (found.error) return listen_error(found.error, local);
  std::vector<tcp::endpoint> endpoints;
  endpoints.reserve(found.addresses.size());
  for (const auto& each : found.addresses)
    endpoints.emplace_back(each, local.port);
  return endpoints;
}

absl::StatusOr<address> tcp_transport::listen(const address& local, connection_handler& handler) {
  auto endpoints = endpoints_of(local);
  if (!endpoints.ok()) return endpoints.status();

  address bound = local;
  std::error_code failure;
  std::vector<std::shared_ptr<tcp_listener>> listeners;
  for (auto endpoint : *endpoints) {
    endpoint.port(bound.port);
    auto listener = std::make_shared<tcp_listener>(all_, handler);
    const std::error_code error = listener->bind(endpoint);
    if (error) {
      failure = error;
      // Fail as a whole: with only some addresses bound, some callers would reach another process.
      // An address family that the host lacks is no error.
      if (error == asio::error::address_in_use) break;
      continue;
    }
    bound.port = listener->port();
    listeners.push_back(std::move(listener));
  }
  if (listeners.empty() || failure == asio::error::address_in_use) {
    return listen_error(failure, local);
  }
  for (const auto& listener : listeners)
    listener->accept();
  for (auto& listener : listeners)
    listeners_.emplace(bound, std::move(listener));
  return bound;
}

}  // namespace

std::unique_ptr<transport> make_tcp_transport(asio::io_context& loop, const tcp_options& options) {
  return std::make_unique<tcp_transport>(loop, options);
}

}  // namespace atomix::net

// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/tcp_listener.hpp"

#include "net/tcp/tcp_errors.hpp"

#include <asio/ip/v6_only.hpp>
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace atomix::net {
namespace {

using asio::ip::tcp;

constexpr std::chrono::milliseconds retry_pause{50};
/// The kernel takes the smaller of this and its own limit, net.core.somaxconn.
constexpr int backlog = 1 << 16;
/// Descriptors that are kept free for the log's files and for outgoing connections.
constexpr rlim_t descriptors_kept = 64;

/// Whether few descriptors are left. The kernel gives each new one the lowest free number.
bool is_one_of_the_last(int descriptor) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return false;
  const rlim_t kept = std::min(descriptors_kept, limit.rlim_cur / 8);
  return static_cast<rlim_t>(descriptor) >= limit.rlim_cur - kept;
}

bool are_descriptors_left(int any) {
  const int next = ::fcntl(any, F_DUPFD_CLOEXEC, 0);
  if (next < 0) return false;
  ::close(next);
  return !is_one_of_the_last(next);
}

}  // namespace

tcp_listener::tcp_listener(std::shared_ptr<tcp_connections> all, connection_handler& handler)
    : all_(std::move(all)), handler_(handler), acceptor_(all_->loop), retry_(all_->loop) {}

std::error_code open_and_listen(tcp::acceptor& acceptor, tcp::endpoint local) {
  std::error_code error;
  const bool is_for_both = local.address() == asio::ip::address_v6::any();
  acceptor.open(local.protocol(), error);
  if (is_for_both && error == asio::error::address_family_not_supported) {
    local.address(asio::ip::address_v4::any());
    acceptor.open(local.protocol(), error);
  } else if (is_for_both && !error) {
    acceptor.set_option(asio::ip::v6_only{false}, error);
  }
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address{true}, error);
  if (!error) acceptor.bind(local, error);
  if (!error) acceptor.listen(backlog, error);
  return error;
}

std::error_code tcp_listener::bind(const tcp::endpoint& local) {
  const std::error_code error = open_and_listen(acceptor_, local);
  if (!error) acceptor_mark_ = keep_from_children(acceptor_.native_handle());
  return error;
}

std::uint16_t tcp_listener::port() const {
  std::error_code ignored;
  return acceptor_.local_endpoint(ignored).port();
}

void tcp_listener::pause() {
  paused_ = true;
  std::error_code ignored;
  acceptor_.cancel(ignored);
}

void tcp_listener::resume() {
  paused_ = false;
  accept();
}

void tcp_listener::accept() {
  if (paused_ || std::exchange(busy_, true)) return;
  acceptor_.async_accept(
      [weak = weak_from_this()](const std::error_code& error, tcp::socket socket) {
        if (const auto self = weak.lock()) self->accepted(error, std::move(socket));
      });
}

void tcp_listener::accepted(const std::error_code& error, tcp::socket socket) {
  busy_ = false;
  if (!acceptor_.is_open()) return;
  if (error == asio::error::operation_aborted) return accept();  // unless it is still paused
  if (error) return wait_for_descriptors(error);
  const bool last = is_one_of_the_last(socket.native_handle());
  take(std::move(socket));
  if (last) return wait_for_descriptors(asio::error::no_descriptors);
  exhausted_ = false;
  accept();
}

void tcp_listener::take(tcp::socket socket) {
  std::error_code left_already;
  const auto remote = socket.remote_endpoint(left_already);
  if (left_already) return;
  const address place{remote.address().to_string(), remote.port()};
  all_->add(handler_, place.to_string())->open(std::move(socket));
}

// Trying again at once would spin until a descriptor is free.
void tcp_listener::wait_for_descriptors(const std::error_code& error) {
  busy_ = true;
  if (!std::exchange(exhausted_, true)) handler_.cannot_accept(accept_error(error));
  retry_.expires_after(retry_pause);
  retry_.async_wait([weak = weak_from_this()](const std::error_code& cancelled) {
    const auto self = weak.lock();
    if (!self || cancelled) return;
    if (!are_descriptors_left(self->acceptor_.native_handle()))
      return self->wait_for_descriptors(asio::error::no_descriptors);
    self->busy_ = false;
    self->accept();
  });
}

}  // namespace atomix::net

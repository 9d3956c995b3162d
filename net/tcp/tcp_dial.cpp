// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/tcp_dial.hpp"

#include "net/tcp/tcp_errors.hpp"

#include <asio/connect.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <sys/socket.h>
#include <unistd.h>

#include <utility>

namespace atomix::net {

using asio::ip::tcp;

namespace {

/// After a connect, Asio goes on asking whether the socket is writable. Each later wait for input
/// would then wake the loop once for nothing. Registering the socket again ends that.
std::error_code watch_only_input(tcp::socket& socket, const tcp& protocol) {
  std::error_code error;
  const int descriptor = socket.release(error);
  if (error) return error;
  socket.assign(protocol, descriptor, error);
  if (error) ::close(descriptor);
  return error;
}

}  // namespace

dial_attempt::dial_attempt(asio::io_context& loop, address remote, answer done)
    : socket_(loop), timer_(loop), remote_(std::move(remote)), done_(std::move(done)) {}

void dial_attempt::start(std::chrono::milliseconds timeout) {
  deadline_ = std::chrono::steady_clock::now() + timeout;
  std::error_code error;
  const auto number = asio::ip::make_address(remote_.host, error);
  if (error) return look_up();
  endpoints_.emplace_back(number, remote_.port);
  // Posted, because an immediate failure must not call back from inside the call to `dial`.
  asio::post(socket_.get_executor(), [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->try_next();
  });
}

// An outage of the DNS must not separate members. So the look-up of a name that was resolved before
// waits for only a part of the time.
void dial_attempt::look_up() {
  const auto now = std::chrono::steady_clock::now();
  const bool is_known = !tcp_lookup::last_known(remote_.host).empty();
  timer_.expires_at(is_known ? now + (deadline_ - now) / 4 : deadline_);
  timer_.async_wait([weak = weak_from_this()](const std::error_code& error) {
    const auto self = weak.lock();
    if (self && !error) self->looked_up({asio::error::timed_out, {}});
  });
  lookup_ = std::make_unique<tcp_lookup>(
      remote_.host,
      socket_.get_executor(),
      [weak = weak_from_this()](const found_addresses& found) {
        if (const auto self = weak.lock()) self->looked_up(found);
      });
}

void dial_attempt::looked_up(const found_addresses& found) {
  if (!done_ || !endpoints_.empty()) return;
  for (const auto& address : found.error ? tcp_lookup::last_known(remote_.host) : found.addresses)
    endpoints_.emplace_back(address, remote_.port);
  if (endpoints_.empty()) return finish(lookup_error(found.error, remote_.to_string()));
  try_next();
}

// What is left of the time is shared by the addresses left, so that a silent one does not use it
// up.
void dial_attempt::try_next() {
  if (!done_) return;
  const auto left = deadline_ - std::chrono::steady_clock::now();
  const auto share = left / static_cast<std::ptrdiff_t>(endpoints_.size() - next_);
  open_socket(endpoints_[next_].protocol());
  const std::size_t turn = ++next_;
  timer_.expires_after(share);
  timer_.async_wait([weak = weak_from_this(), turn](const std::error_code& error) {
    const auto self = weak.lock();
    if (error || !self || self->next_ != turn) return;
    self->tried(asio::error::timed_out);
  });
  socket_.async_connect(
      endpoints_[turn - 1], [weak = weak_from_this(), turn](const std::error_code& error) {
        const auto self = weak.lock();
        if (self && self->next_ == turn) self->tried(error);
      });
}

// No child process may inherit the socket, not even while it connects. If it cannot be opened, the
// connect tries that again, and reports the error.
void dial_attempt::open_socket(const tcp& protocol) {
  socket_mark_ = closed_in_children{};
  std::error_code error;
  socket_.close(error);
  const int descriptor = ::socket(protocol.family(), SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return;
  socket_.assign(protocol, descriptor, error);
  if (error) ::close(descriptor);
  if (!error) socket_mark_ = closed_in_children{descriptor};
}

void dial_attempt::tried(const std::error_code& result) {
  if (!done_) return;
  socket_mark_ = closed_in_children{};
  std::error_code error = result;
  if (!error) {
    // A port in the ephemeral range on which nobody listens may be chosen as the source port as
    // well; TCP then connects the socket with itself.
    std::error_code local_error;
    const auto local = socket_.local_endpoint(local_error);
    if (!local_error && local == endpoints_[next_ - 1]) error = asio::error::connection_refused;
  }
  if (!error) error = watch_only_input(socket_, endpoints_[next_ - 1].protocol());
  if (!error) return finish(absl::OkStatus());
  const bool time_is_up = std::chrono::steady_clock::now() >= deadline_;
  if (next_ < endpoints_.size() && !time_is_up) return try_next();
  finish(dial_error(error, remote_.to_string()));
}

void dial_attempt::finish(const absl::Status& status) {
  if (!done_) return;
  timer_.cancel();
  socket_mark_ = closed_in_children{};
  if (!status.ok()) {
    std::error_code ignored;
    socket_.close(ignored);
  }
  const answer done = std::exchange(done_, nullptr);
  done(status, std::move(socket_));
}

}  // namespace atomix::net

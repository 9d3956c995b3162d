// SPDX-License-Identifier: Apache-2.0
// The TLS handshake of a connection: its deadline if it was dialled, its turns if it was accepted.
#include "net/tcp/tcp_connection.hpp"
#include "net/tcp/tcp_errors.hpp"

#include <absl/strings/substitute.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace atomix::net {
namespace {

/// Returns the unread bytes of the socket without consuming them, up to the size of a TLS hello.
std::string_view peek_at(int socket, std::vector<char>& buffer) {
  constexpr std::size_t hello_bytes_max = 4096;
  const ssize_t size = ::recv(socket, buffer.data(), hello_bytes_max, MSG_PEEK | MSG_DONTWAIT);
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

bool has_other_side_left(int socket) {
  pollfd asked{.fd = socket, .events = POLLRDHUP, .revents = 0};
  return ::poll(&asked, 1, 0) > 0;
}

absl::Status crowd_warning(std::size_t count, std::chrono::milliseconds waited) {
  return absl::ResourceExhaustedError(
      absl::Substitute(
          "$0 TLS handshakes wait, and one has waited for $1 ms: clients connect faster than this "
          "server can greet them. If their sessions expire, lengthen the session timeout, give the "
          "server more CPU time, or use P-256 keys and X25519.",
          count,
          waited.count()));
}

}  // namespace

// Members are greeted first. Others may have to wait for a crowd, and would lose their place.
void tcp_connection::begin_handshake() {
  const tcp_options& options = all_->options;
  options.tls->refresh();
  stream_ = tls_to(*options.tls, dialled_.host);
  is_handshaking_ = true;
  timer_.expires_after(
      options.tls->is_of_member() ? 2 * options.connect_timeout : options.handshake_timeout);
  timer_.async_wait([weak = weak_from_this()](const std::error_code& error) {
    const auto self = weak.lock();
    if (self && !error && (self->is_handshaking_ || self->handler_ == nullptr))
      self->finish(handshake_timeout_error(self->remote_));
  });
}

void tcp_connection::end_handshake() {
  is_handshaking_ = false;
  if (handler_ != nullptr) handler_->opened(id_, remote_);
  flush();
}

bool tcp_connection::needs_turn() const {
  return is_accepted_ && !has_frames_ && handler_ != nullptr && all_->options.tls
         && !stream_->is_established();
}

void tcp_connection::await_turn() {
  if (tls() == nullptr) {
    const std::string_view hello = peek_at(socket_.native_handle(), all_->read_buffer);
    const bool is_member = hello.contains(member_protocol);
    rank_ = is_member ? handshake_rank::member : handshake_rank::fresh;
  } else {
    rank_ = std::min(rank_, handshake_rank::begun);
  }
  waits_since_ = std::chrono::steady_clock::now();
  all_->handshakes->add(rank_, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self && !self->gone_) self->take_turn();
  });
}

void tcp_connection::take_turn() {
  waited_ = time_held_back();
  waits_since_.reset();
  const bool is_late = waited_ >= std::chrono::seconds{1};
  if (is_late && handler_ != nullptr && all_->handshakes->claim_warning())
    handler_->cannot_accept(crowd_warning(all_->handshakes->size() + 1, waited_));
  const int socket = socket_.native_handle();
  // No signature is computed for a client that has given up.
  if (tls() == nullptr && has_other_side_left(socket)
      && looks_like_tls(peek_at(socket, all_->read_buffer)))
    return finish(stream_error(asio::error::eof, remote_));
  read();
}

std::chrono::milliseconds tcp_connection::time_held_back() const {
  if (!waits_since_) return waited_;
  const auto waiting = std::chrono::steady_clock::now() - *waits_since_;
  return waited_ + std::chrono::duration_cast<std::chrono::milliseconds>(waiting);
}

}  // namespace atomix::net

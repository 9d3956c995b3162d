// SPDX-License-Identifier: Apache-2.0
#include "tools/admin/timed_socket.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace atomix::tools {
namespace {

using std::chrono::steady_clock;

constexpr int piece_bytes = 16 << 10;

}  // namespace

timed_socket::timed_socket(int socket, net::tls_credentials* tls) : socket_(socket) {
  if (tls == nullptr) return;
  tls->refresh();
  ssl_ = {SSL_new(tls->identity()->context.get()), SSL_free};
  SSL_set_fd(ssl_.get(), socket);
  SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER, nullptr);
  SSL_set_accept_state(ssl_.get());
}

void timed_socket::allow(std::chrono::milliseconds time) {
  deadline_ = steady_clock::now() + time;
}

bool timed_socket::wait_to_repeat(long result, short events) const {
  if (ssl_) {
    const int error = SSL_get_error(ssl_.get(), static_cast<int>(result));
    ERR_clear_error();
    if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE) return false;
    events = error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
  } else if (result == 0 || (errno != EAGAIN && errno != EINTR)) {
    return false;
  }
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline_ - steady_clock::now());
  pollfd wanted{socket_, events, 0};
  return left.count() > 0 && ::poll(&wanted, 1, static_cast<int>(left.count())) != 0;
}

bool timed_socket::read_some(std::string& into) {
  std::array<char, piece_bytes> piece{};
  long size = 0;
  while (steady_clock::now() < deadline_) {
    size = ssl_ ? SSL_read(ssl_.get(), piece.data(), piece_bytes)
                : ::recv(socket_, piece.data(), piece.size(), 0);
    if (size > 0 || !wait_to_repeat(size, POLLIN)) break;
  }
  if (size > 0) into.append(piece.data(), static_cast<std::size_t>(size));
  return size > 0;
}

void timed_socket::write(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, piece_bytes);
    const long size = ssl_ ? SSL_write(ssl_.get(), piece.data(), static_cast<int>(piece.size()))
                           : ::send(socket_, piece.data(), piece.size(), MSG_NOSIGNAL);
    if (size <= 0 && !wait_to_repeat(size, POLLOUT)) return;
    bytes.remove_prefix(static_cast<std::size_t>(std::max(size, 0L)));
  }
}

void timed_socket::finish() {
  if (ssl_) SSL_shutdown(ssl_.get());
  ERR_clear_error();
  ssl_.reset();
  ::shutdown(socket_, SHUT_WR);
  allow(std::chrono::seconds{1});
  for (std::string rest; read_some(rest);)
    rest.clear();
}

}  // namespace atomix::tools

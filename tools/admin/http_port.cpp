// SPDX-License-Identifier: Apache-2.0
#include "tools/admin/http_port.hpp"

#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "tools/admin/timed_socket.hpp"

namespace atomix::tools {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t connections_max = 64;
constexpr std::size_t request_bytes_max = 32U << 10U;
/// For the handshake and the request together, and again for the response.
constexpr auto client_time_max = 5s;

/// A request that was read, and the response to it.
class text_stream final : public httplib::Stream {
 public:
  explicit text_stream(std::string_view request) : request_(request) {}

  [[nodiscard]] const std::string& response() const { return response_; }

  [[nodiscard]] bool is_readable() const override { return true; }
  [[nodiscard]] bool is_writable() const override { return true; }
  ssize_t read(char* to, std::size_t room) override {
    const std::size_t size = request_.copy(to, room);
    request_.remove_prefix(size);
    return static_cast<ssize_t>(size);
  }
  ssize_t write(const char* from, std::size_t size) override {
    response_.append(from, size);
    return static_cast<ssize_t>(size);
  }
  void get_remote_ip_and_port(std::string& /*ip*/, int& /*port*/) const override {}
  void get_local_ip_and_port(std::string& /*ip*/, int& /*port*/) const override {}
  [[nodiscard]] socket_t socket() const override { return 0; }

 private:
  std::string_view request_;
  std::string response_;
};

bool has_all_headers(const std::string& request) {
  return request.find("\n\r\n") != std::string::npos || request.find("\n\n") != std::string::npos;
}

}  // namespace

http_port::http_port(
    std::shared_ptr<net::tls_credentials> tls, httplib::Headers defaults, Handler serve)
    : tls_(std::move(tls)) {
  // The default lets a second process share the port.
  set_socket_options([](int socket) {
    const int on = 1;
    ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  });
  set_tcp_nodelay(true);
  set_default_headers(std::move(defaults));
  // Before routing, so that no body is ever read.
  set_pre_routing_handler([serve = std::move(serve)](const auto& in, httplib::Response& out) {
    serve(in, out);
    return HandlerResponse::Handled;
  });
}

http_port::~http_port() {
  stopping_.ring();
  if (accepting_.valid()) accepting_.wait();
  while (!connections_.empty())
    drop(connections_.begin());
  if (svr_sock_ != INVALID_SOCKET) ::close(svr_sock_.exchange(INVALID_SOCKET));
}

absl::StatusOr<std::uint16_t> http_port::open(const net::address& local) {
  const int port = local.port == 0 ? bind_to_any_port(local.host) : local.port;
  if (port < 0 || (local.port != 0 && !bind_to_port(local.host, port))) {
    return absl::UnavailableError(
        absl::StrCat(
            "cannot listen on ",
            local.to_string(),
            ": the port is in use or needs privileges, or the address is not of this machine"));
  }
  ::listen(svr_sock_, SOMAXCONN);  // httplib's queue holds five
  ::fcntl(svr_sock_, F_SETFL, O_NONBLOCK);
  accepting_ = std::async(std::launch::async, [this] { accept_all(); });
  return static_cast<std::uint16_t>(port);
}

void http_port::accept_all() {
  while (!is_readable(stopping_.fd())) {
    finished_.clear();
    for (auto each = connections_.begin(); each != connections_.end();) {
      const auto here = each++;
      if (here->is_done) drop(here);
    }
    const int socket = ::accept4(svr_sock_, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (socket >= 0) {
      add(socket);
    } else if (errno == EAGAIN) {
      wait_for_any({svr_sock_, stopping_.fd(), finished_.fd()});
    } else {
      wait_for_any({stopping_.fd(), finished_.fd()}, 100ms);  // no descriptor is left, for example
    }
  }
}

// Slow clients cannot keep a health check out: they lose their place to it.
void http_port::add(int socket) {
  if (connections_.size() >= connections_max) {
    const auto slow = std::ranges::find_if(connections_, [](auto& c) { return !c.is_served; });
    drop(slow == connections_.end() ? connections_.begin() : slow);
  }
  connection& c = connections_.emplace_back();
  c.socket = socket;
  try {
    c.thread = std::async(std::launch::async, [this, &c] {
      answer(c);
      c.is_done = true;
      finished_.ring();
    });
  } catch (const std::system_error&) {
    drop(std::prev(connections_.end()));  // no thread is left
  }
}

void http_port::drop(connections::iterator which) {
  ::shutdown(which->socket, which->is_served ? SHUT_RD : SHUT_RDWR);
  if (which->thread.valid()) which->thread.wait();
  ::close(which->socket);
  connections_.erase(which);
}

void http_port::answer(connection& c) {
  timed_socket client{c.socket, tls_.get()};
  client.allow(client_time_max);
  std::string request;
  while (!has_all_headers(request) && request.size() <= request_bytes_max)
    if (!client.read_some(request)) return;
  text_stream stream{request};
  if (request.size() > request_bytes_max) {
    stream.Stream::write(
        "HTTP/1.1 431 Request Header Fields Too Large\r\nContent-Length: 0\r\n\r\n");
  } else {
    c.is_served = true;
    bool is_closed = false;
    process_request(stream, true, is_closed, [&client](httplib::Request& in) {
      in.ssl = client.tls();
      // Else the library compresses with Brotli at its slowest level, and builds any number of
      // ranges.
      in.headers.erase("Accept-Encoding");
      in.ranges.clear();
    });
  }
  client.allow(client_time_max);
  client.write(stream.response());
  c.is_served = false;
  client.finish();
}

}  // namespace atomix::tools

// SPDX-License-Identifier: Apache-2.0
#include "server/http/listener.hpp"

#include "net/tcp/tcp_errors.hpp"
#include "net/tcp/tcp_listener.hpp"
#include "net/tcp/tcp_lookup.hpp"
#include "net/tls/tls_credentials.hpp"

#include <absl/strings/str_cat.h>
#include <asio/post.hpp>
#include <sys/resource.h>

namespace atomix::server::http {
namespace {

using asio::ip::tcp;

constexpr std::size_t held_bytes_max = 512U << 20U;

// Half of the descriptors are reserved for the log, the members and their own clients.
std::size_t connections_max(const port_rules& rules) {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return std::min<std::size_t>(rules.connections_max, limit.rlim_cur / 2);
}

}  // namespace

absl::StatusOr<std::list<tcp::acceptor>> bind_all(
    asio::io_context& loop, const net::address& local) {
  net::found_addresses found = net::look_up(local.host);
  std::list<tcp::acceptor> bound;
  for (const asio::ip::address& each : found.addresses) {
    tcp::acceptor next{loop};
    const std::error_code error = net::open_and_listen(
        next, {each, bound.empty() ? local.port : bound.front().local_endpoint().port()});
    error ? void(found.error = error) : bound.push_back(std::move(next));
    if (found.error == asio::error::address_in_use) return net::listen_error(found.error, local);
  }
  if (bound.empty()) return net::listen_error(found.error, local);
  return bound;
}

listener::listener(
    std::list<tcp::acceptor> sockets,
    service& served,
    const port_rules& rules,
    std::shared_ptr<net::tls_credentials> tls,
    warning_sink log)
    : sockets_(std::move(sockets)),
      log_(std::move(log)),
      context_{served, rules, std::move(tls), {}, {}} {
  context_.on_output = [this](connection& c) {
    flush_soon(c);
  };
  context_.on_closed = [this](connection& c, const absl::Status& why) {
    if (!why.ok())
      warn(absl::StrCat("closed the connection of ", c.remote_host(), ": ", why.message()));
    open_.erase(places_.extract(&c).mapped());
    accept_again();
  };
  for (tcp::acceptor& each : sockets_)
    resting_.push_back(&each);
}

void listener::warn(const std::string& sentence) {
  if (!std::exchange(has_warned_, true)) log_(sentence);
}

void listener::accept(tcp::acceptor& from) {
  if (is_busy()) return resting_.push_back(&from);
  from.async_accept(
      [weak = weak_from_this(), &from](const std::error_code& error, tcp::socket socket) {
        const auto self = weak.lock();
        if (self == nullptr || !from.is_open()) return;
        if (error) return self->on_failure(from, error);
        self->add(std::move(socket));
        self->accept(from);
      });
}

void listener::on_failure(tcp::acceptor& from, const std::error_code& error) {
  if (error != asio::error::connection_aborted)
    warn("cannot accept connections: " + error.message() + ".");
  resting_.push_back(&from);
}

void listener::accept_again() {
  for (tcp::acceptor* each : std::exchange(resting_, {}))
    accept(*each);
}

// While most clients wait for their answers, new ones wait in the kernel's queue.
bool listener::is_busy() const {
  if (!context_.rules.has_single_requests || open_.size() < connections_max(context_.rules))
    return false;
  return 2 * std::ranges::count(open_, true, &connection::awaits_service) > std::ssize(open_);
}

void listener::add(tcp::socket socket) {
  const std::size_t limit = connections_max(context_.rules);
  // A slow client loses its place to a new one, so that it cannot block a health check.
  if (open_.size() >= limit && !open_.empty() && context_.rules.has_single_requests) {
    const auto slow = std::ranges::find(open_, false, &connection::awaits_service);
    std::shared_ptr{slow == open_.end() ? open_.front() : *slow}->close();
  }
  if (open_.size() >= limit) {
    return warn(
        absl::StrCat("refused a connection: ", open_.size(), " are open, which is the limit."));
  }
  const auto added = std::make_shared<connection>(context_, std::move(socket));
  places_[added.get()] = open_.insert(open_.end(), added);
  added->start();
}

void listener::flush_soon(connection& c) {
  unflushed_.push_back(c.weak_from_this());
  if (unflushed_.size() > 1) return;
  asio::post(sockets_.front().get_executor(), [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->flush_all();
  });
}

void listener::flush_all() {
  for (const auto& weak : std::exchange(unflushed_, {}))
    if (const auto each = weak.lock()) each->flush();
  limit_memory();
}

void listener::limit_memory() {
  while (context_.served.held_bytes() > held_bytes_max && !open_.empty()) {
    const std::shared_ptr<connection> largest = std::ranges::max(open_, {}, &connection::burden);
    largest->close(
        absl::ResourceExhaustedError(
            "requests and unread responses exceed 512 MiB, and it holds much."));
  }
}

void listener::tick(std::uint64_t now_ms) {
  context_.now_ms = now_ms;
  accept_again();
  limit_memory();
  if (now_ms < next_check_ms_) return;
  next_check_ms_ = now_ms + 1'000;
  has_warned_ = false;
  const auto reloads =
      context_.tls ? context_.tls->last_reloads() : net::tls_credentials::reloads{};
  const std::uint64_t before = std::exchange(tls_reloads_, reloads[0].number + reloads[1].number);
  for (const auto& each : std::vector(open_.begin(), open_.end()))
    each->check(before != tls_reloads_);
}

void listener::shut_down() {
  std::error_code ignored;
  for (tcp::acceptor& each : sockets_)
    each.close(ignored);
  for (const auto& each : std::vector(open_.begin(), open_.end()))
    each->shut_down();
}

}  // namespace atomix::server::http

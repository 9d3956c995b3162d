// SPDX-License-Identifier: Apache-2.0
// What all connections of a transport share.
#include "net/tcp/tcp_connection.hpp"

#include <asio/post.hpp>

#include <ctime>
#include <utility>

namespace atomix::net {
namespace {

constexpr std::size_t read_buffer_bytes = 256U << 10U;

}  // namespace

tcp_connections::tcp_connections(asio::io_context& loop_, const tcp_options& options_)
    : loop(loop_),
      options(options_),
      read_buffer(read_buffer_bytes),
      unfinished(options_.unfinished_bytes_max),
      handshakes(std::make_shared<handshake_turns>(loop_, options_.at_end_of_turn)),
      reload_(loop_),
      reported_(options_.tls ? options_.tls->last_reloads() : tls_credentials::reloads{}) {}

std::shared_ptr<tcp_connection> tcp_connections::add(
    connection_handler& handler, std::string remote) {
  last_ = last_.next();
  auto connection =
      std::make_shared<tcp_connection>(shared_from_this(), last_, handler, std::move(remote));
  open_.emplace(last_, connection);
  return connection;
}

std::shared_ptr<tcp_connection> tcp_connections::find(connection_id id) const {
  const auto at = open_.find(id);
  return at == open_.end() ? nullptr : at->second;
}

void tcp_connections::end() {
  const auto ending = std::exchange(open_, {});
  for (const auto& [id, connection] : ending)
    connection->abandon();
  dirty_.clear();
  reload_.cancel();
}

void tcp_connections::flush_soon(std::weak_ptr<tcp_connection> connection) {
  dirty_.push_back(std::move(connection));
  if (dirty_.size() > 1) return;
  auto flush = [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->flush_all();
  };
  if (options.at_end_of_turn) return options.at_end_of_turn(std::move(flush));
  asio::post(loop, std::move(flush));
}

void tcp_connections::flush_all() {
  flushing_.swap(dirty_);
  for (const auto& weak : flushing_) {
    if (const auto connection = weak.lock()) connection->flush();
  }
  flushing_.clear();
}

void tcp_connections::watch_credentials() {
  reload_.expires_after(std::chrono::seconds{1});
  reload_.async_wait([weak = weak_from_this()](const std::error_code& error) {
    const auto self = weak.lock();
    if (!self || error) return;
    self->reload_credentials();
    self->check_expiries();
    self->watch_credentials();
  });
}

void tcp_connections::reload_credentials() {
  options.tls->refresh();
  const tls_credentials::reloads before = std::exchange(reported_, options.tls->last_reloads());
  bool has_changed = false;
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (reported_[i].number == before[i].number) continue;
    const bool is_repeated = reported_[i].outcome.ok() && std::exchange(has_changed, true);
    if (options.on_reload && !is_repeated) options.on_reload(reported_[i].outcome);
  }
  if (!has_changed) return;
  for (const auto& [id, connection] : open_)
    unchecked_.push_back(id);
  check_revocations();
}

void tcp_connections::check_expiries() {
  std::vector<std::shared_ptr<tcp_connection>> all;
  all.reserve(open_.size());
  for (const auto& [id, connection] : open_)
    all.push_back(connection);
  const std::int64_t now_s = std::time(nullptr);
  for (const auto& connection : all)
    connection->close_if_expired(now_s);
}

// Checks one connection per turn: a check verifies signatures, and heartbeats must not wait for
// thousands of them.
void tcp_connections::check_revocations() {
  if (unchecked_.empty()) return;
  if (const auto connection = find(unchecked_.back())) connection->close_if_revoked();
  unchecked_.pop_back();
  asio::post(loop, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->check_revocations();
  });
}

std::vector<queue_level> tcp_connections::queues() const {
  queue_level unsent{"connection_unsent_bytes", options.send_limit_bytes};
  for (const auto& [id, connection] : open_)
    unsent.note(connection->waiting_bytes());
  return {unsent, {"incomplete_frame_bytes", options.unfinished_bytes_max, unfinished.bytes()}};
}

}  // namespace atomix::net

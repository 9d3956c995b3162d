// SPDX-License-Identifier: Apache-2.0
/// \file One TCP connection, and what all connections of a transport share.
/// Internal to the TCP transport; everything on the event loop's thread.
#pragma once

#include "net/byte_stream.hpp"
#include "net/frame.hpp"
#include "net/send_queue.hpp"
#include "net/tcp.hpp"
#include "net/tcp/handshake_turns.hpp"
#include "net/tcp/tcp_dial.hpp"
#include "net/unfinished_frames.hpp"

#include "raft/base/forks.hpp"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace atomix::net {

class tcp_connection;

/// Makes forked children close their copy of the socket, which would keep the connection open when
/// this process is dead. The result must be destroyed before the socket is closed.
[[nodiscard]] closed_in_children keep_from_children(int socket);

/// The connections of one transport. Flushes those that were written to once per turn of the loop.
class tcp_connections : public std::enable_shared_from_this<tcp_connections> {
 public:
  tcp_connections(asio::io_context& loop_, const tcp_options& options_);

  [[nodiscard]] std::shared_ptr<tcp_connection> add(
      connection_handler& handler, std::string remote);
  [[nodiscard]] std::shared_ptr<tcp_connection> find(connection_id id) const;
  void remove(connection_id id) { open_.erase(id); }
  /// Closes all connections without calling their handlers. None may be added afterwards.
  void end();
  /// Flushes `connection` after the handlers that are ready now have run.
  void flush_soon(std::weak_ptr<tcp_connection> connection);
  /// Checks the files of `options.tls` for changes every second.
  void watch_credentials();
  [[nodiscard]] std::vector<queue_level> queues() const;

  asio::io_context& loop;
  const tcp_options options;
  std::vector<char> read_buffer;  ///< in use during one read only
  std::string decode_buffer;      ///< also in use during one read only
  unfinished_frames unfinished;   ///< of accepted connections
  const std::shared_ptr<handshake_turns> handshakes;

 private:
  void flush_all();
  void reload_credentials();
  void check_revocations();
  void check_expiries();

  std::unordered_map<connection_id, std::shared_ptr<tcp_connection>> open_;
  std::vector<std::weak_ptr<tcp_connection>> dirty_;
  std::vector<std::weak_ptr<tcp_connection>> flushing_;
  connection_id last_;
  asio::steady_timer reload_;
  tls_credentials::reloads reported_;
  std::vector<connection_id> unchecked_;  // not yet checked against new revocation lists
};

/// States:
///
///   dialling ──► open ──► gone        `handler_` hears of it
///       └──────────┴────► lingering   after close(): sends what waits, then waits for the other
///       end
///
/// Every pending wait holds a weak pointer, so handlers that are left in the loop do nothing.
class tcp_connection : public std::enable_shared_from_this<tcp_connection> {
 public:
  tcp_connection(
      std::shared_ptr<tcp_connections> all,
      connection_id id,
      connection_handler& handler,
      std::string remote);

  [[nodiscard]] connection_id id() const { return id_; }
  void dial(const address& remote);
  /// Takes over a connected socket and reports `opened`. Called by the event loop.
  void open(asio::ip::tcp::socket socket);
  void send(std::string frames, shared_bytes tail = {});
  void close();
  /// Closes at once, without calling the handler.
  void abandon();
  void flush();
  void close_if_revoked();
  void close_if_expired(std::int64_t now_s);
  [[nodiscard]] const SSL* tls() const { return stream_->tls(); }
  [[nodiscard]] std::size_t waiting_bytes() const;
  [[nodiscard]] std::chrono::milliseconds time_held_back() const;

 private:
  void begin_handshake();
  void end_handshake();
  [[nodiscard]] bool needs_turn() const;
  void await_turn();
  void take_turn();
  void end_after_read(const absl::Status& why);
  void wait_readable();
  void read();
  [[nodiscard]] absl::Status read_frames(std::vector<frame>& frames, std::size_t& bytes);
  void note_unfinished(bool has_finished_one);
  void wait_writable();
  void write();
  [[nodiscard]] bool next_buffer();
  void all_sent();
  void expect_acknowledgement();
  void check_acknowledgement();
  void doom(absl::Status why);
  void finish(const absl::Status& why);
  void finish_after(std::chrono::milliseconds time);

  std::shared_ptr<tcp_connections> all_;
  const connection_id id_;
  connection_handler* handler_;  // null once the connection is lingering or gone
  const std::string remote_;
  asio::ip::tcp::socket socket_;
  closed_in_children socket_mark_;
  asio::steady_timer timer_;
  std::shared_ptr<dial_attempt> dialling_;
  address dialled_;
  std::unique_ptr<byte_stream> stream_ = std::make_unique<byte_stream>();
  bool is_handshaking_ = false;  // dialled, and `opened` is not reported yet
  bool falls_back_ = false;      // the other side has no TLS
  handshake_rank rank_ = handshake_rank::fresh;
  // Since when it has waited for a handshake turn.
  std::optional<std::chrono::steady_clock::time_point> waits_since_;
  std::chrono::milliseconds waited_{0};  // the time spent waiting for earlier turns
  frame_parser parser_;
  bool is_accepted_ = false;
  bool has_frames_ = false;
  std::optional<std::int64_t> expires_s_;  // of the other side's certificate chain, since 1970
  std::string writing_;                    // being written: up to `written_` the kernel has it
  std::size_t written_ = 0;                // at most writing_.size()
  send_queue pending_;                     // comes after `writing_`
  absl::Status doom_;       // not ok: this error will be reported soon, and nothing more is sent
  bool dirty_ = false;      // a flush is scheduled
  bool blocked_ = false;    // waits until the socket is writable
  bool expecting_ = false;  // a check is scheduled whether the written bytes have arrived
  bool silent_ = false;     // the last check found no answer from the other host
  bool gone_ = false;
};

}  // namespace atomix::net

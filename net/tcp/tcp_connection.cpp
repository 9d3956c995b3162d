// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/tcp_connection.hpp"

#include "net/tcp/tcp_errors.hpp"
#include "net/tcp/tcp_silence.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <asio/buffer.hpp>
#include <asio/post.hpp>
#include <fcntl.h>

#include <algorithm>
#include <utility>

namespace atomix::net {
namespace {

using asio::ip::tcp;

/// What one connection may read before the others get their turn.
constexpr std::size_t fair_read_bytes = 1U << 20U;
/// A buffer that grew beyond this is given back once it is empty.
constexpr std::size_t kept_buffer_bytes = 1U << 20U;

bool would_block(const std::error_code& error) {
  return error == asio::error::would_block || error == asio::error::try_again
         || error == asio::error::interrupted;
}

/// Socket options that are refused cost only speed, so errors are ignored.
void prepare(tcp::socket& socket, std::chrono::seconds keep_alive) {
  std::error_code ignored;
  socket.non_blocking(true, ignored);
  socket.set_option(tcp::no_delay{true}, ignored);
  if (keep_alive.count() > 0) probe_when_idle(socket.native_handle(), keep_alive);
}

void clear(std::string& buffer) {
  if (buffer.capacity() > kept_buffer_bytes) {
    std::string{}.swap(buffer);  // An assignment would keep the capacity.
  } else {
    buffer.clear();
  }
}

absl::Status with_place(const absl::Status& status, const std::string& place) {
  return {status.code(), absl::StrCat(place, ": ", status.message())};
}

}  // namespace

closed_in_children keep_from_children(int socket) {
  ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  return closed_in_children{socket};
}

tcp_connection::tcp_connection(
    std::shared_ptr<tcp_connections> all,
    connection_id id,
    connection_handler& handler,
    std::string remote)
    : all_(std::move(all)),
      id_(id),
      handler_(&handler),
      remote_(std::move(remote)),
      socket_(all_->loop),
      timer_(all_->loop) {}

void tcp_connection::dial(const address& remote) {
  dialled_ = remote;
  auto done = [weak = weak_from_this()](const absl::Status& status, tcp::socket socket) {
    const auto self = weak.lock();
    if (!self || self->gone_) return;
    if (!status.ok()) return self->finish(status);
    self->open(std::move(socket));
  };
  dialling_ = std::make_shared<dial_attempt>(all_->loop, remote, std::move(done));
  dialling_->start(all_->options.connect_timeout);
}

void tcp_connection::open(tcp::socket socket) {
  is_accepted_ = !dialling_;
  if (is_accepted_) {
    const tcp_options& options = all_->options;
    parser_ = frame_parser{options.first_frame_bytes_max, options.accepted_frame_bytes_max};
    if (options.tls) options.tls->refresh();  // The caller may have its new files already.
    stream_ = accepted_stream(options.tls);
  }
  dialling_.reset();
  socket_ = std::move(socket);
  socket_mark_ = keep_from_children(socket_.native_handle());
  prepare(socket_, all_->options.keep_alive);
  if (!is_accepted_ && all_->options.tls && !falls_back_) {
    begin_handshake();
  } else if (handler_ != nullptr) {
    handler_->opened(id_, remote_);
  }
  if (gone_) return;
  wait_readable();
  flush();
}

// Not a refusal: the other side may have a new certificate for the next connection.
void tcp_connection::close_if_revoked() {
  if (tls() == nullptr) return;
  const certificates chain = verified_chain(*tls());
  const tls_credentials& own = *all_->options.tls;
  const bool is_revoked = own.has_revoked(chain);
  if (chain.empty() || (!is_revoked && own.trusts(chain.back()))) return;
  const char* const why = is_revoked ? "' was revoked." : "' is of a CA that is no longer trusted.";
  finish(absl::AbortedError(absl::StrCat("the certificate of '", peer_name(*tls()), why)));
}

void tcp_connection::close_if_expired(std::int64_t now_s) {
  if (tls() == nullptr || !has_frames_) return;
  if (!expires_s_) expires_s_ = first_expiry_s(verified_chain(*tls()));
  if (now_s <= *expires_s_) return;
  // Not a refusal: the other side may have a new certificate for the next connection.
  finish(
      absl::UnavailableError(
          absl::StrCat("the certificate of '", peer_name(*tls()), "' has expired.")));
}

std::size_t tcp_connection::waiting_bytes() const {
  return writing_.size() - written_ + pending_.size();
}

void tcp_connection::send(std::string frames, shared_bytes tail) {
  if (gone_ || handler_ == nullptr || !doom_.ok() || frames.empty()) return;
  const std::size_t added = frames.size() + tail.size();
  const std::size_t limit = all_->options.send_limit_bytes;
  if (waiting_bytes() > 0 && waiting_bytes() + added > limit) {
    // Perhaps the reader is not slow and much was sent in one turn of the loop.
    if (!dialling_) write();
    if (waiting_bytes() > 0 && waiting_bytes() + added > limit) {
      return doom(
          absl::ResourceExhaustedError(
              absl::Substitute(
                  "$0 reads too slowly: more than $1 bytes wait for it; the connection is closed.",
                  remote_,
                  limit)));
    }
  }
  pending_.add(std::move(frames));
  pending_.add(std::move(tail));
  if (dirty_ || blocked_ || dialling_) return;
  dirty_ = true;
  all_->flush_soon(weak_from_this());
}

void tcp_connection::close() {
  if (gone_ || handler_ == nullptr) return;
  handler_ = nullptr;
  const bool nothing_to_send = waiting_bytes() == 0;
  if (!doom_.ok() || ((dialling_ || is_handshaking_) && nothing_to_send)) return finish(doom_);
  finish_after(all_->options.linger);
  if (nothing_to_send) all_sent();
}

void tcp_connection::abandon() {
  handler_ = nullptr;
  finish(absl::OkStatus());
}

void tcp_connection::flush() {
  dirty_ = false;
  if (!gone_ && !dialling_ && !blocked_) write();
}

// ---- reading -----------------------------------------------------------------------------------

void tcp_connection::wait_readable() {
  socket_.async_wait(
      tcp::socket::wait_read, [weak = weak_from_this()](const std::error_code& error) {
        const auto self = weak.lock();
        if (!self || self->gone_) return;
        if (error) return self->finish(stream_error(error, self->remote_));
        self->needs_turn() ? self->await_turn() : self->read();
      });
}

void tcp_connection::read() {
  std::vector<frame> frames;
  std::size_t bytes = 0;
  const absl::Status status = read_frames(frames, bytes);
  // The lists may have changed during the handshake.
  if (!frames.empty() && !std::exchange(has_frames_, true)) close_if_revoked();
  if (gone_) return;
  if (is_accepted_) note_unfinished(!frames.empty());
  if (is_handshaking_ && stream_->is_established()) end_handshake();
  const bool alive = !frames.empty() || (bytes > 0 && status.ok() && !is_handshaking_);
  if (alive && handler_ != nullptr) handler_->received(id_, std::move(frames));
  if (gone_) return;
  if (!status.ok()) return end_after_read(status);
  if (stream_->has_output()) write();
  wait_readable();
}

void tcp_connection::end_after_read(const absl::Status& why) {
  if (handler_ == nullptr) return finish(why);
  if (is_handshaking_ && !stream_->has_heard_tls()
      && all_->options.tls->mode() == tls_mode::allow) {
    is_handshaking_ = false;
    falls_back_ = true;
    stream_ = std::make_unique<byte_stream>();
    return dial(address{dialled_});
  }
  if (!stream_->has_output()) return finish(why);
  // The connection lingers, so that the other side learns why it is refused.
  connection_handler* const handler = std::exchange(handler_, nullptr);
  pending_ = {};
  finish_after(all_->options.linger);
  write();
  wait_readable();
  handler->closed(id_, why);
}

// May end another connection, or this one.
void tcp_connection::note_unfinished(bool has_finished_one) {
  unfinished_frames& all = all_->unfinished;
  all.note(id_, parser_.unfinished_bytes(), has_finished_one);
  while (const auto first = all.first_of_too_many()) {
    const auto holder = all_->find(*first);
    all.forget(*first);
    if (!holder) continue;
    holder->doom(
        absl::ResourceExhaustedError(
            absl::Substitute(
                "$0 has sent only a part of its message, and such parts fill $1 MiB: the "
                "connection is closed, as its message began first.",
                holder->remote_,
                all_->options.unfinished_bytes_max >> 20U)));
  }
}

// An error means that the connection has ended. The frames that came before it still count.
absl::Status tcp_connection::read_frames(std::vector<frame>& frames, std::size_t& bytes) {
  auto& buffer = all_->read_buffer;
  while (bytes < fair_read_bytes) {
    std::error_code error;
    const std::size_t size = socket_.read_some(asio::buffer(buffer), error);
    if (would_block(error)) return absl::OkStatus();
    if (error) return stream_error(error, remote_);
    bytes += size;
    // While lingering, reading on only keeps the kernel from resetting the connection over unread
    // bytes, which could destroy what we sent last.
    if (handler_ != nullptr || is_handshaking_) {
      std::string_view data{buffer.data(), size};
      absl::Status status = stream_->decode(data, all_->decode_buffer);
      if (!data.empty()) status.Update(parser_.push(data, frames));
      if (!status.ok()) return with_place(status, remote_);
    }
    if (size < buffer.size()) return absl::OkStatus();
  }
  return absl::OkStatus();
}

// ---- writing -----------------------------------------------------------------------------------

void tcp_connection::wait_writable() {
  blocked_ = true;
  socket_.async_wait(
      tcp::socket::wait_write, [weak = weak_from_this()](const std::error_code& error) {
        const auto self = weak.lock();
        if (!self || self->gone_) return;
        self->blocked_ = false;
        if (error) return self->finish(stream_error(error, self->remote_));
        self->write();
      });
}

bool tcp_connection::next_buffer() {
  if (written_ < writing_.size()) return true;
  clear(writing_);
  written_ = 0;
  stream_->encode(pending_.front(), writing_);
  return !writing_.empty();
}

void tcp_connection::write() {
  while (!blocked_ && next_buffer()) {
    std::error_code error;
    written_ += socket_.write_some(
        asio::buffer(writing_.data() + written_, writing_.size() - written_), error);
    if (would_block(error)) return wait_writable();
    if (error) return doom(stream_error(error, remote_));
    if (!is_handshaking_) expect_acknowledgement();
  }
  if (!blocked_ && handler_ == nullptr && pending_.size() == 0) all_sent();
}

// Keep-alive only probes idle connections. With data in flight the kernel would go on sending for a
// quarter of an hour to a host that is gone.
void tcp_connection::expect_acknowledgement() {
  const std::chrono::milliseconds timeout = all_->options.keep_alive;
  if (timeout.count() == 0 || handler_ == nullptr || std::exchange(expecting_, true)) return;
  timer_.expires_after(timeout / 2);
  timer_.async_wait([weak = weak_from_this()](const std::error_code& error) {
    const auto self = weak.lock();
    if (self && !error && !self->gone_) self->check_acknowledgement();
  });
}

// The peer must be silent at two checks in a row: what was written just before the first one had no
// time to be answered.
void tcp_connection::check_acknowledgement() {
  const std::chrono::milliseconds timeout = all_->options.keep_alive;
  const int socket = socket_.native_handle();
  expecting_ = false;
  const bool waits = awaits_acknowledgement(socket);
  const bool was_silent =
      std::exchange(silent_, waits && is_other_machine_silent(socket, timeout / 2));
  if (silent_ && was_silent) return finish(stream_error(asio::error::timed_out, remote_));
  if (waits) expect_acknowledgement();
}

// ---- the end -----------------------------------------------------------------------------------

// Half-closes a lingering connection that has nothing left to send, and waits for the other side to
// close.
void tcp_connection::all_sent() {
  std::error_code ignored;
  socket_.shutdown(tcp::socket::shutdown_send, ignored);
}

// May run inside a call to the transport, so the handler is told later. What the other side sent
// before it left, such as a refusal, is still read first.
void tcp_connection::doom(absl::Status why) {
  if (!doom_.ok()) return;
  doom_ = std::move(why);
  clear(writing_);
  pending_ = {};
  written_ = 0;
  asio::post(all_->loop, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self || self->gone_) return;
    std::vector<frame> frames;
    std::size_t bytes = 0;
    if (self->socket_.is_open()) self->read_frames(frames, bytes).IgnoreError();
    if (!frames.empty() && self->handler_ != nullptr) {
      self->handler_->received(self->id_, std::move(frames));
    }
    self->finish(self->doom_);
  });
}

void tcp_connection::finish(const absl::Status& why) {
  if (gone_) return;
  gone_ = true;
  const auto self = shared_from_this();
  dialling_.reset();
  timer_.cancel();
  std::error_code ignored;
  socket_mark_ = closed_in_children{};
  socket_.close(ignored);
  all_->remove(id_);
  all_->unfinished.forget(id_);
  connection_handler* const handler = std::exchange(handler_, nullptr);
  if (handler != nullptr) handler->closed(id_, doom_.ok() ? why : doom_);
}

void tcp_connection::finish_after(std::chrono::milliseconds time) {
  timer_.expires_after(time);
  timer_.async_wait([weak = weak_from_this()](const std::error_code& error) {
    const auto self = weak.lock();
    if (self && !error) self->finish(absl::OkStatus());
  });
}

}  // namespace atomix::net

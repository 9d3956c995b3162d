// SPDX-License-Identifier: Apache-2.0
#include "server/http/connection.hpp"

#include "net/tls/certificate.hpp"
#include "net/tls/tls_credentials.hpp"

#include <netinet/tcp.h>

#include <ctime>

namespace atomix::server::http {

connection::connection(connection_context& context, asio::ip::tcp::socket socket)
    : context_(context), socket_(std::move(socket)) {
  constexpr int probe_s = 10;  // keep-alive, so that the watches of a dead client end
  std::error_code ignored;
  remote_host_ = socket_.remote_endpoint(ignored).address().to_string();
  socket_.non_blocking(true, ignored);
  socket_.set_option(asio::ip::tcp::no_delay{true}, ignored);
  socket_.set_option(asio::socket_base::keep_alive{true}, ignored);
  for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
    ::setsockopt(socket_.native_handle(), IPPROTO_TCP, option, &probe_s, sizeof probe_s);
}

void connection::await_input() {
  socket_.async_wait(
      asio::socket_base::wait_read, [weak = weak_from_this()](const std::error_code&) {
        if (const auto self = weak.lock(); self && self->socket_.is_open()) self->read();
      });
}

void connection::read() {
  std::error_code error;
  const std::size_t size = socket_.read_some(asio::buffer(context_.input), error);
  // A client may end its half of the connection after its single request.
  has_input_ended_ = error == asio::error::eof;
  if (has_input_ended_ && context_.rules.has_single_requests && (awaits_service() || has_written_)
      && !is_finished_)
    return;
  if (error && error != asio::error::would_block) return close(refusal_);
  if (is_finished_) return await_input();
  if (size > 0 && refusal_.ok()) decode({context_.input.data(), size});
  wake();
  await_input();
}

void connection::decode(std::string_view bytes) {
  if (stream_ == nullptr) choose_stream(bytes);
  if (refusal_.ok()) refusal_ = stream_->decode(bytes, context_.decoded);
  if (!refusal_.ok()) return protocol_.reset();
  if (protocol_ != nullptr) return protocol_->read(bytes);
  first_bytes_ += bytes;
  if (first_bytes_.size() >= http2_mark.size()) choose_protocol(std::exchange(first_bytes_, {}));
}

void connection::choose_stream(std::string_view first) {
  constexpr char tls_handshake = 0x16;
  const bool is_tls = first.starts_with(tls_handshake);
  const auto& own = context_.tls;
  const bool is_for_all = context_.rules.is_https_for_all;
  if (own && is_for_all) own->refresh();
  const net::http_tls wanted{
      .offers_http2 = !context_.rules.has_single_requests,
      .requires_certificate = context_.rules.requires_certificate};
  stream_ = is_tls && own ? net::tls_from_http_client(*own, wanted)
                          : std::make_unique<net::byte_stream>();
  if (is_tls && !own)
    refusal_ = absl::UnauthenticatedError("this server does not use TLS: connect with http://.");
  if (!is_tls && own && (is_for_all || own->mode() == tls_mode::require)) {
    refusal_ = absl::UnauthenticatedError(
        wanted.requires_certificate
            ? "this server requires TLS: connect with https:// and a client certificate."
            : "this port requires TLS: connect with https://.");
  }
  if (!refusal_.ok()) unsent_ = http1_text(context_.served.refusal(400, refusal_));
}

void connection::choose_protocol(std::string_view first) {
  if (context_.tls) caller_.principal = std::string{no_certificate};
  const SSL* const tls = stream_->tls();
  caller_.is_private = tls != nullptr || remote_host_ == "::1" || remote_host_.starts_with("127.")
                       || remote_host_.starts_with("::ffff:127.");
  if (tls != nullptr && !net::peer_name(*tls).empty()) {
    caller_.principal = net::peer_name(*tls);
    expires_s_ = net::first_expiry_s(net::verified_chain(*tls));
  }
  const bool is_http2 = first.starts_with(http2_mark) && !context_.rules.has_single_requests;
  const auto serve = is_http2 ? serve_http2 : serve_http1;
  protocol_ = serve({context_.served, context_.rules, caller_, [this] { wake(); }});
  protocol_->read(first);
}

void connection::wake() {
  if (!std::exchange(is_woken_, true)) context_.on_output(*this);
}

bool connection::is_over() const {
  return !refusal_.ok() || (protocol_ != nullptr && protocol_->is_over());
}

// Writes once per turn, so that a client with much output does not starve the others.
void connection::flush() {
  is_woken_ = false;
  if (!socket_.is_open() || stream_ == nullptr || is_finished_) return;
  bool may_have_more = !unsent_.empty();
  if (unsent_.empty()) {
    std::string plain;
    if (protocol_ != nullptr) protocol_->write(plain);
    may_have_more = plain.size() >= protocol::write_bytes;
    if (!plain.empty() && !std::exchange(has_written_, true)) stuck_s_ = 0;
    stream_->encode(plain, unsent_);
  }
  std::error_code error;
  if (!unsent_.empty()) unsent_ = unsent_.substr(socket_.write_some(asio::buffer(unsent_), error));
  if (error && error != asio::error::would_block) return close(refusal_);
  if (unsent_.empty()) {
    unsent_.shrink_to_fit();
    if (!may_have_more) return is_over() ? finish() : void();
  }
  if (std::exchange(is_woken_, true)) return;
  socket_.async_wait(
      asio::socket_base::wait_write, [weak = weak_from_this()](const std::error_code&) {
        if (const auto self = weak.lock()) self->flush();
      });
}

// Lets the client close first. Unread bytes would make the kernel reset the connection, which can
// destroy the response.
void connection::finish() {
  std::error_code ignored;
  const std::string notice = stream_->closing_notice();
  if (!notice.empty()) socket_.write_some(asio::buffer(notice), ignored);
  if (is_shut_down_ || has_input_ended_) return close(refusal_);
  is_finished_ = true;
  stuck_s_ = 0;
  protocol_.reset();
  socket_.shutdown(asio::socket_base::shutdown_send, ignored);
}

bool connection::awaits_service() const {
  return protocol_ != nullptr && protocol_->awaits_service();
}

bool connection::is_stuck() const {
  if (context_.rules.has_single_requests) return !awaits_service();
  return protocol_ == nullptr || protocol_->awaits_head() || is_over();
}

void connection::check(bool have_tls_files_changed) {
  stuck_s_ = is_stuck() ? stuck_s_ + 1 : 0;
  if (stuck_s_ > (is_finished_ ? 1 : context_.rules.client_seconds_max)) return close(refusal_);
  if (expires_s_ && std::time(nullptr) > *expires_s_)
    return close(absl::UnauthenticatedError("its certificate has expired."));
  if (!have_tls_files_changed || stream_ == nullptr || stream_->tls() == nullptr) return;
  const net::certificates chain = net::verified_chain(*stream_->tls());
  if (!chain.empty() && (context_.tls->has_revoked(chain) || !context_.tls->trusts(chain.back()))) {
    close(
        absl::UnauthenticatedError("its certificate was revoked, or its CA is no longer trusted."));
  }
}

void connection::shut_down() {
  is_shut_down_ = true;
  if (protocol_ == nullptr) return close(refusal_);
  protocol_->shut_down();
  wake();
}

void connection::close(const absl::Status& why) {
  if (!socket_.is_open()) return;
  std::error_code ignored;
  socket_.close(ignored);
  protocol_.reset();
  context_.on_closed(*this, absl::IsUnavailable(why) ? absl::OkStatus() : why);
}

}  // namespace atomix::server::http

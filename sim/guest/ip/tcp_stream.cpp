// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/ip/tcp_stream.hpp"

#include <poll.h>

#include <algorithm>

namespace atomix::guest {

namespace {

constexpr word packet_bytes_max = 16 * page_bytes;
constexpr moment first_timeout = 200 * millisecond;
constexpr moment first_timeout_of_opening = second;
// Linux doubles up to two minutes. A system must serve again soon after the faults of a run.
constexpr moment longest_timeout = 3 * second;
// The defaults of Linux.
constexpr moment timeout_of_opening = 127 * second;
constexpr moment timeout_of_sending = 925 * second;
constexpr moment timeout_of_closing = 60 * second;
constexpr moment time_wait = 60 * second;

}  // namespace

tcp_stream::tcp_stream(packet header, const tcp_options& options, packet_sink send)
    : header_(std::move(header)),
      options_(options),
      send_(std::move(send)),
      repeat_at_(first_timeout_of_opening) {}

// --- Sending

packet tcp_stream::piece_at(word offset) const {
  const word size = std::clamp<word>(std::min(written_, limit_) - offset, 0, packet_bytes_max);
  packet piece = header_;
  piece.kind = packet_kind::data;
  piece.offset = offset;
  piece.bytes = outgoing_.view().substr(to_size(offset - acknowledged_), to_size(size));
  piece.is_last = is_writing_ended_ && offset + size == written_;
  return piece;
}

void tcp_stream::transmit(packet_kind kind, bool is_probe) {
  packet empty = header_;
  empty.kind = kind;
  empty.is_probe = is_probe;
  transmit(std::move(empty));
}

void tcp_stream::transmit(packet piece) {
  piece.acknowledged = received_;
  piece.limit = announced_limit_ = std::max(announced_limit_, own_limit());
  send_(piece);
}

void tcp_stream::send_more() {
  while (phase_ == phase::open && sent_ < end_of_output()) {
    packet piece = piece_at(sent_);
    if (piece.end() == sent_) return;
    sent_ = piece.end();
    transmit(std::move(piece));
  }
}

// With nothing in flight the window is closed, and the probe asks for it again.
void tcp_stream::repeat() {
  if (is_opening()) return transmit(header_.kind);
  if (sent_ == acknowledged_) return transmit(packet_kind::data, true);
  lost_before_ = sent_;
  transmit(piece_at(acknowledged_));
}

// --- Receiving

void tcp_stream::receive(const packet& arrived) {
  using enum packet_kind;
  if (is_over()) return;
  silence_ = 0;
  probes_ = 0;
  if (arrived.kind == reset)
    return drop(is_opening() ? ECONNREFUSED : has_last_byte_ ? EPIPE : ECONNRESET);
  if (arrived.kind == connect) return is_opening() ? repeat() : void();
  if (is_opening()) {
    phase_ = phase::open;
    has_opened_ = true;
    unmoved_ = 0;
    ++edges_;
  }
  on_acknowledgement(arrived);
  const bool has_content = arrived.end() > arrived.offset;
  if (has_content) on_bytes(arrived);
  if (is_over()) return;
  if (has_last_byte_ && acknowledged_ > written_) {
    drop(0);
    if (has_ended_first_) time_wait_left_ = time_wait;
  }
  if (has_content || arrived.is_probe || arrived.kind == accept) transmit(data);
  send_more();
}

void tcp_stream::on_acknowledgement(const packet& arrived) {
  limit_ = std::max(limit_, arrived.limit);
  const bool is_new = arrived.acknowledged > acknowledged_;
  if (is_new || sent_ == acknowledged_) {
    stalled_ = 0;
    repeat_at_ = first_timeout;
  }
  if (!is_new) return;
  unmoved_ = 0;
  const bool had_room = has_room();
  outgoing_.drop(std::min(arrived.acknowledged - acknowledged_, outgoing_.size()));
  acknowledged_ = arrived.acknowledged;
  sent_ = std::max(sent_, acknowledged_);
  edges_ += !had_room && has_room() ? 1U : 0U;
  if (acknowledged_ < lost_before_) transmit(piece_at(acknowledged_));
}

void tcp_stream::on_bytes(const packet& arrived) {
  early_.emplace(arrived.offset, arrived);
  while (!early_.empty() && early_.begin()->first <= received_) {
    const packet next = std::move(early_.extract(early_.begin()).mapped());
    if (next.end() <= received_) continue;
    incoming_.append(std::string_view{next.bytes}.substr(to_size(received_ - next.offset)));
    received_ = next.end();
    has_last_byte_ = next.is_last;
    ++edges_;
  }
  if (is_closed_ && unread() != 0) abort();
}

// --- Time

void tcp_stream::pass_time(moment elapsed) {
  time_wait_left_ -= std::min(time_wait_left_, elapsed);
  if (is_over()) return;
  silence_ += elapsed;
  if (!is_opening() && acknowledged_ == end_of_output()) return keep_alive();
  stalled_ += elapsed;
  unmoved_ += elapsed;
  const moment usual = is_opening() ? timeout_of_opening : timeout_of_sending;
  if (options_.user_timeout == 0 ? stalled_ > usual : unmoved_ > options_.user_timeout)
    return drop(ETIMEDOUT);
  if (stalled_ <= repeat_at_) return;
  repeat_at_ += std::min(repeat_at_ + first_timeout, longest_timeout);
  repeat();
}

void tcp_stream::keep_alive() {
  if (is_closed_ && silence_ > timeout_of_closing) return drop(0);
  if (silence_ < options_.idle_before_probe + probes_ * options_.between_probes) return;
  const bool has_failed = options_.user_timeout == 0
                              ? probes_ >= options_.probes_max
                              : probes_ > 0 && silence_ >= options_.user_timeout;
  if (has_failed) return drop(ETIMEDOUT);
  ++probes_;
  transmit(packet_kind::data, true);
}

// --- The calls of its owner

std::optional<std::string> tcp_stream::read(word size, bool peeks) {
  if (unread() == 0) {
    if (error_ != 0 && !has_last_byte_) throw call_error{take_error()};
    const bool has_ended = has_last_byte_ || is_reading_ended_ || is_over();
    return has_ended || size == 0 ? std::optional{std::string{}} : std::nullopt;
  }
  std::string bytes{incoming_.view().substr(0, to_size(size))};
  if (!peeks) incoming_.drop(std::ssize(bytes));
  if (!is_over() && own_limit() - announced_limit_ >= options_.receive_bytes / 4)
    transmit(packet_kind::data);
  return bytes;
}

std::optional<word> tcp_stream::write(std::string_view bytes) {
  if (error_ != 0) throw call_error{take_error()};
  require(!is_writing_ended_ && !is_over(), EPIPE);
  const word room = options_.send_bytes - unacknowledged();
  if (is_opening() || (room <= 0 && !bytes.empty())) return std::nullopt;
  bytes = bytes.substr(0, to_size(std::max<word>(room, 0)));
  outgoing_.append(bytes);
  written_ += std::ssize(bytes);
  send_more();
  return std::ssize(bytes);
}

void tcp_stream::end_reading() {
  is_reading_ended_ = true;
  ++edges_;
}

void tcp_stream::end_writing() {
  is_writing_ended_ = true;
  has_ended_first_ = has_ended_first_ || !has_last_byte_;
  ++edges_;
  send_more();
}

void tcp_stream::close() {
  is_closed_ = true;
  if (is_opening()) return drop(0);
  unread() == 0 ? end_writing() : abort();
}

void tcp_stream::abort() {
  if (is_over()) return;
  drop(ECONNABORTED);
  transmit(packet_kind::reset);
}

void tcp_stream::drop(int error) {
  phase_ = phase::over;
  error_ = error;
  time_wait_left_ = 0;
  ++edges_;
}

int tcp_stream::events() const {
  if (is_opening()) return 0;
  const bool reads_nothing = has_last_byte_ || is_reading_ended_ || is_over();
  const bool writes_nothing = is_writing_ended_ || is_over();
  return (unread() != 0 ? POLLIN : 0) | (reads_nothing ? POLLIN | POLLRDHUP : 0)
         | (writes_nothing || has_room() ? POLLOUT : 0)
         | (reads_nothing && writes_nothing ? POLLHUP : 0) | (error_ != 0 ? POLLERR : 0);
}

}  // namespace atomix::guest

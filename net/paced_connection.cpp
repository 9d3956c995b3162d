// SPDX-License-Identifier: Apache-2.0
#include "net/paced_connection.hpp"

#include "net/varint.hpp"
#include "net/wire.pb.h"

#include "instrumentation/constant.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::net {
namespace {

// Multiples of the smallest window, which is 4 KiB by default.
constexpr std::uint64_t first_window_units = 2;
constexpr std::uint64_t largest_window_units = 2048;
constexpr std::uint64_t largest_part_units = 64;

// Thresholds for the delay beyond the shortest round trip.
constexpr std::uint64_t short_delay_ms = 150;
constexpr std::uint64_t long_delay_ms = 400;
// After this long without traffic, the link may have become slower.
constexpr std::uint64_t idle_ms = 1000;
// A route may become longer. So a delay that lasts is measured again, at most this often.
constexpr std::uint64_t measuring_interval_ms = 5000;
// Bytes beyond this go to the transport, which closes the connection of a reader that is too slow.
constexpr std::size_t waiting_bytes_max = 64U << 20U;

absl::Status broken_parts() {
  return absl::DataLossError("a part of a large message is missing or malformed");
}

template <class Message>
bool read_into(Message& message, std::string_view payload) {
  return message.ParseFromArray(payload.data(), static_cast<int>(payload.size()));
}

}  // namespace

paced_connection::paced_connection(
    transport& network,
    connection_id connection,
    std::size_t usual_bytes_max,
    std::size_t frame_bytes_limit)
    : network_(&network),
      connection_(connection),
      window_min_(
          drawn(constant::paced_window_bytes, std::max<std::uint64_t>(usual_bytes_max / 256, 128))),
      window_(first_window_units * window_min_),
      parser_(frame_bytes_limit, frame_bytes_limit) {}

void paced_connection::send(std::string frames, shared_bytes tail, std::uint64_t now) {
  if (waiting_.empty() && now > last_sent_ms_ + drawn(constant::paced_idle_ms, idle_ms))
    window_ = std::min(window_, first_window_units * window_min_);
  last_sent_ms_ = now;
  const std::size_t size = frames.size() + tail.size();
  if (is_pacing_ && (!waiting_.empty() || sent_ - confirmed_ + size > window_)) {
    const bool is_overrun = !waiting_.empty() && waiting_bytes_ + size > waiting_bytes_max;
    waiting_bytes_ += size;
    if (!frames.empty()) waiting_.emplace_back(std::move(frames));
    if (!tail.empty()) waiting_.push_back(std::move(tail));
    const std::uint64_t window = window_;
    if (is_overrun) {
      window_ = sent_ - confirmed_ + waiting_bytes_;
      draining_upto_.reset();
    }
    send_waiting(now);
    window_ = window;
    return;
  }
  if (tail.empty()) {
    network_->send(connection_, std::move(frames));
  } else {
    network_->send_shared(connection_, std::move(frames), std::move(tail));
  }
  if (!is_pacing_) return;
  sent_ += size;
  if (sent_ - asked_ >= window_ / 4) send_part({}, now);
}

// The empty part reveals a lost part, and replaces a lost receipt.
void paced_connection::send_ahead(std::string frames, std::uint64_t now) {
  if (waiting_.empty()) return send(std::move(frames), {}, now);
  sent_ += frames.size();
  network_->send(connection_, std::move(frames));
  send_part({}, now);
}

void paced_connection::send_waiting(std::uint64_t now) {
  const std::uint64_t part_bytes =
      std::clamp(window_ / 4, window_min_ / 2, largest_part_units * window_min_);
  while (!waiting_.empty() && !draining_upto_ && sent_ - confirmed_ < window_) {
    shared_bytes& next = waiting_.front();
    const std::size_t size = std::min<std::uint64_t>(next.size(), part_bytes);
    shared_bytes data = next.slice(0, size);
    next = next.slice(size, next.size() - size);
    if (next.empty()) waiting_.pop_front();
    waiting_bytes_ -= size;
    send_part(std::move(data), now);
  }
  ATOMIX_CHECK(waiting_.empty() == (waiting_bytes_ == 0), "all bytes that wait are counted");
  if (!waiting_.empty() && asked_ != sent_) send_part({}, now);
}

// The data is not copied: that of an event may go to many connections.
void paced_connection::send_part(shared_bytes data, std::uint64_t now) {
  wire::Part part;
  part.set_offset(sent_in_parts_);
  sent_in_parts_ += data.size();
  asked_ = sent_ += data.size();
  part.set_sent(sent_);
  part.set_sent_ms(last_sent_ms_ = now);
  std::string head;
  const std::size_t start = begin_frame(head);
  static_cast<void>(part.AppendToString(&head));  // fails only above 2 GB
  const std::size_t data_field = head.size();
  head.append(protobuf_wire::bytes_size(data.size()) - data.size(), '\0');
  protobuf_wire::writer{&head[data_field]}.bytes_header(wire::Part::kDataFieldNumber, data.size());
  end_frame(head, start, frame_type::part, data.view());
  network_->send_shared(connection_, std::move(head), std::move(data));
}

absl::Status paced_connection::receive(
    const frame& in, std::uint64_t now, std::vector<frame>& out) {
  if (in.type == frame_type::part) return on_part(in.payload.view(), out);
  return on_receipt(in.payload.view(), now);
}

absl::Status paced_connection::on_part(std::string_view payload, std::vector<frame>& out) {
  wire::Part part;
  if (!read_into(part, payload) || part.offset() > received_in_parts_) return broken_parts();
  if (part.offset() < received_in_parts_) return absl::OkStatus();  // a repeated part
  received_in_parts_ += part.data().size();
  wire::Receipt receipt;
  receipt.set_sent(part.sent());
  receipt.set_sent_ms(part.sent_ms());
  std::string bytes;
  append_message_frame(bytes, frame_type::receipt, receipt);
  network_->send(connection_, std::move(bytes));
  return part.data().empty() ? absl::OkStatus() : parser_.push(part.data(), out);
}

absl::Status paced_connection::on_receipt(std::string_view payload, std::uint64_t now) {
  wire::Receipt receipt;
  if (!read_into(receipt, payload) || receipt.sent() > asked_) return broken_parts();
  if (receipt.sent() <= confirmed_) return absl::OkStatus();
  adapt_window(receipt.sent() - confirmed_, receipt.sent_ms(), now);
  confirmed_ = receipt.sent();
  if (draining_upto_ && confirmed_ >= *draining_upto_) {
    draining_upto_.reset();
    shortest_trip_ms_ = unknown_trip_ms;
  }
  send_waiting(now);
  return absl::OkStatus();
}

// The window doubles, or halves, in a round trip. A window that is not used up grows only to what
// the link has just carried in a short time: then a fast link needs few receipts.
void paced_connection::adapt_window(
    std::uint64_t arrived_bytes, std::uint64_t sent_ms, std::uint64_t now) {
  const std::uint64_t round_trip_ms = now - std::min(now, sent_ms);
  shortest_trip_ms_ = std::min(shortest_trip_ms_, round_trip_ms);
  const std::uint64_t delay_ms = round_trip_ms - shortest_trip_ms_;
  const bool is_used = !waiting_.empty() || 2 * (sent_ - confirmed_) > window_;
  if (delay_ms < short_delay_ms && is_used) window_ += arrived_bytes;
  if (now >= period_end_ms_) {
    period_end_ms_ = now + short_delay_ms;
    confirmed_in_period_ = 0;
  }
  confirmed_in_period_ += arrived_bytes;
  if (delay_ms < short_delay_ms) window_ = std::max(window_, confirmed_in_period_);
  if (delay_ms > long_delay_ms) window_ -= std::min(window_, arrived_bytes) / 2;
  window_ = std::clamp(window_, window_min_, largest_window_units * window_min_);
  if (delay_ms >= short_delay_ms && !waiting_.empty() && now >= next_measuring_ms_) {
    next_measuring_ms_ = now + measuring_interval_ms;
    draining_upto_ = sent_;
  }
}

}  // namespace atomix::net

// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/responses.hpp"

#include "net/frame.hpp"
#include "net/varint.hpp"

#include "raft/base/check.hpp"

#include <utility>

namespace atomix::actors {
namespace {

// The beginning of a field whose bytes are `known`, and then `tail_bytes` more.
std::string open_field(unsigned number, const std::string& known, std::size_t tail_bytes) {
  namespace encoding = net::protobuf_wire;
  std::string out(1, static_cast<char>(encoding::tag(number, encoding::wire_type::bytes)));
  std::uint64_t size = known.size() + tail_bytes;
  for (; size >= 0x80; size >>= 7U)
    out += static_cast<char>(size | 0x80U);
  out += static_cast<char>(size);
  return out + known;
}

// A frame with this one event, up to the bytes of its content.
std::string frame_head(const wire::Event& event, std::string_view content) {
  const std::size_t size = content.size();
  std::string fields =
      event.SerializeAsString() + open_field(wire::Event::kEventFieldNumber, {}, size);
  fields = open_field(wire::Response::kEventFieldNumber, fields, size);
  std::string head;
  const std::size_t start = net::begin_frame(head);
  head += open_field(wire::ResponseBatch::kResponsesFieldNumber, fields, size);
  net::end_frame(head, start, net::frame_type::responses, content);
  return head;
}

}  // namespace

responses::output& responses::output_of(net::connection_id connection) {
  const auto i = batches_.find(connection);
  ATOMIX_CHECK(i != batches_.end(), "responses go to open connections only");
  if (i->second.batch.empty() && i->second.large.empty()) waiting_.push_back(connection);
  return i->second;
}

void responses::add_event(
    net::connection_id connection, wire::Event event, const shared_bytes& content) {
  constexpr std::size_t copied_bytes_max = 16U << 10U;
  output& out = output_of(connection);
  if (content.size() <= copied_bytes_max) {
    event.set_event(content.view().data(), content.size());
    *out.batch.add().mutable_event() = std::move(event);
    return;
  }
  out.large.push_back({std::exchange(out.batch, {}), frame_head(event, content.view()), content});
}

void responses::send(net::transport& network, std::size_t frame_bytes_max) {
  const auto frames_of = [frame_bytes_max](net::response_writer& batch) {
    return batch.take_frames(frame_bytes_max);
  };
  for (const net::connection_id connection : waiting_) {
    const auto i = batches_.find(connection);
    if (i == batches_.end()) continue;
    for (large_event& e : std::exchange(i->second.large, {}))
      network.send_shared(connection, frames_of(e.before) + e.head, std::move(e.content));
    if (!i->second.batch.empty()) network.send(connection, frames_of(i->second.batch));
  }
  waiting_.clear();
}

}  // namespace atomix::actors

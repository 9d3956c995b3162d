// SPDX-License-Identifier: Apache-2.0
#include "net/batch_writer.hpp"

#include "net/flat_message.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace atomix::net {
namespace {

std::string cut_into_frames(frame_type type, std::string_view items, std::size_t bytes_max) {
  std::string out;
  protobuf_wire::ordered_fields rest{items};
  std::size_t bytes = 0;    // the size of the items of the next frame
  std::size_t payload = 0;  // their size with tags and lengths
  while (!rest.took_all()) {
    std::string_view item;
    rest.take(batch_items_field, item);
    if (bytes > 0 && bytes + item.size() > bytes_max) {
      append_frame(out, type, items.substr(0, payload));
      items.remove_prefix(payload);
      bytes = payload = 0;
    }
    bytes += item.size();
    payload += protobuf_wire::bytes_size(item.size());
  }
  append_frame(out, type, items);
  return out;
}

bool is_one_item(std::string_view items) {
  protobuf_wire::ordered_fields rest{items};
  std::string_view first;
  rest.take(batch_items_field, first);
  return rest.took_all();
}

}  // namespace

template <class Command, class Query, class Other>
void batch_writer<Command, Query, Other>::add(const Command& item) {
  settle();
  protobuf_wire::append_flat<batch_items_field, Command::field>(frame_, item);
}

template <class Command, class Query, class Other>
void batch_writer<Command, Query, Other>::add(const Query& item) {
  settle();
  protobuf_wire::append_flat<batch_items_field, Query::field>(frame_, item);
}

template <class Command, class Query, class Other>
Other& batch_writer<Command, Query, Other>::add() {
  settle();
  return last_.emplace();
}

template <class Command, class Query, class Other>
void batch_writer<Command, Query, Other>::clear() {
  std::string{}.swap(frame_);
  last_.reset();
}

template <class Command, class Query, class Other>
void batch_writer<Command, Query, Other>::settle() {
  if (frame_.empty()) {
    frame_.reserve(expected_bytes_);
    (void)begin_frame(frame_);
  }
  if (!last_) return;
  const std::size_t start = frame_.size();
  const std::size_t size = last_->ByteSizeLong();
  frame_.append(protobuf_wire::bytes_size(size), '\0');
  protobuf_wire::writer{&frame_[start]}.bytes_header(batch_items_field, size);
  static_cast<void>(last_->SerializeWithCachedSizesToArray(
      reinterpret_cast<std::uint8_t*>(&frame_[frame_.size() - size])));
  last_.reset();
}

template <class Command, class Query, class Other>
std::string batch_writer<Command, Query, Other>::take_frames(std::size_t bytes_max) {
  constexpr std::size_t expected_bytes_max = 16U << 10U;
  constexpr frame_type type =
      std::is_same_v<Other, wire::Request> ? frame_type::requests : frame_type::responses;
  if (empty()) return {};
  settle();
  std::string all = std::exchange(frame_, {});
  expected_bytes_ = std::min(2 * all.size(), expected_bytes_max);
  const std::string_view items = std::string_view{all}.substr(frame_header_bytes);
  if (items.size() > bytes_max && !is_one_item(items))
    return cut_into_frames(type, items, bytes_max);
  end_frame(all, 0, type);
  return all;
}

template class batch_writer<command_request, query_request, wire::Request>;
template class batch_writer<command_reply, query_reply, wire::Response>;

}  // namespace atomix::net

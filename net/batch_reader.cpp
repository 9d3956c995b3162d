// SPDX-License-Identifier: Apache-2.0
#include "net/batch_reader.hpp"

#include "net/flat_message.hpp"

namespace atomix::net {
namespace {

std::variant<std::monostate, command_request, query_request> call_in(const wire::Request& r) {
  if (r.has_command()) return command_request::of(r.command());
  if (r.has_query()) return query_request::of(r.query());
  return {};
}

std::variant<std::monostate, command_reply, query_reply> call_in(const wire::Response& r) {
  if (r.has_reply()) return command_reply::of(r.reply());
  if (r.has_query_reply()) return query_reply::of(r.query_reply());
  return {};
}

}  // namespace

template <class Command, class Query, class Other>
bool batch_reader<Command, Query, Other>::next() {
  using protobuf_wire::tag;
  using protobuf_wire::wire_type;
  while (!is_malformed_ && !rest_.done()) {
    std::uint64_t field = 0;
    std::string_view item;
    const bool has_tag = rest_.varint(field);
    if (has_tag && field == tag(batch_items_field, wire_type::bytes)) {
      is_malformed_ = !rest_.bytes(item) || !read(item);
      return !is_malformed_;
    }
    is_malformed_ = !has_tag || !rest_.skip(field);
  }
  return false;
}

template <class Command, class Query, class Other>
bool batch_reader<Command, Query, Other>::read(std::string_view item) {
  using protobuf_wire::read_flat_in;
  if (read_flat_in<Command::field>(item, call_.template emplace<Command>())) return true;
  if (read_flat_in<Query::field>(item, call_.template emplace<Query>())) return true;
  if (!parsed_.emplace().ParseFromArray(item.data(), static_cast<int>(item.size()))) return false;
  call_ = call_in(*parsed_);
  return true;
}

template class batch_reader<command_request, query_request, wire::Request>;
template class batch_reader<command_reply, query_reply, wire::Response>;

}  // namespace atomix::net

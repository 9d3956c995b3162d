// SPDX-License-Identifier: Apache-2.0
/// \file The lists of a machine's commands, queries and events, and their encoding.
///
/// An operation or event is encoded as one byte, its position in the machine's list, followed by
/// the Protobuf message. A reply is the message alone: the client knows its type.
#pragma once

#include "resources/state/parse_as_written.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/message_lite.h>

#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

namespace atomix::resources {

/// The Protobuf messages that are a machine's commands, queries or events.
/// Positions in these lists are on disk and on the wire: only add at the end. The cluster records
/// the name at each position, and a member with another name there does not start.
template <class... Messages>
struct op_list {
  static constexpr std::size_t size = sizeof...(Messages);  ///< at most 255
  static_assert(size < 256, "an operation's position is one byte");
};

/// Whether, and where, `Message` stands in an `op_list`.
template <class List, class Message>
struct op_position;
template <class... Messages, class Message>
struct op_position<op_list<Messages...>, Message> {
  static constexpr std::size_t find() {
    std::size_t position = 0;
    static_cast<void>(((std::is_same_v<Messages, Message> || (++position, false)) || ...));
    return position;
  }
  static constexpr std::size_t value = find();
  static constexpr bool found = value < sizeof...(Messages);
};

/// Appends the encoding of `message`, with the entries of each `map` in the order of their keys, so
/// that all replicas make the same bytes. Appends nothing above 2 GB, which Protobuf cannot encode.
/// Requires: `size` is the result of the last `message.ByteSizeLong()`.
inline void append_message(
    const google::protobuf::MessageLite& message, std::size_t size, std::string& bytes) {
  if (size == 0 || size > static_cast<std::size_t>(std::numeric_limits<int>::max())) return;
  const std::size_t start = bytes.size();
  bytes.resize(start + size);
  google::protobuf::io::ArrayOutputStream array{&bytes[start], static_cast<int>(size)};
  google::protobuf::io::CodedOutputStream out{&array};
  out.SetSerializationDeterministic(true);
  message.SerializeWithCachedSizes(&out);
}

/// Encodes `message` as the operation (event) at its position in `List`.
template <class List, class Message>
[[nodiscard]] std::string encode_op(const Message& message) {
  using position = op_position<List, Message>;
  static_assert(position::found, "this message is not in the machine's list");
  std::string bytes(1, static_cast<char>(position::value));
  append_message(message, message.ByteSizeLong(), bytes);
  return bytes;
}

/// Decodes one of `List` and passes the message to `visit`, a generic function.
/// Returns false, without calling `visit`, if the bytes are malformed.
template <class... Messages, class Visitor>
[[nodiscard]] bool decode_op(op_list<Messages...>, std::string_view bytes, Visitor&& visit) {
  if (bytes.empty()) return false;
  const auto tag = static_cast<unsigned char>(bytes.front());
  bytes.remove_prefix(1);
  std::size_t position = 0;
  [[maybe_unused]] const auto try_one = [&]<class Message>(Message message) {
    if (position++ != tag) return false;
    if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return false;
    visit(message);
    return true;
  };
  return (try_one(Messages{}) || ...);
}

/// Whether `bytes` claim to be a `Message` of `List`.
template <class List, class Message>
[[nodiscard]] bool is_encoded_as(std::string_view bytes) {
  using position = op_position<List, Message>;
  static_assert(position::found, "this message is not in the machine's list");
  return !bytes.empty() && static_cast<unsigned char>(bytes.front()) == position::value;
}

/// For handles: decodes an event exactly as the machine has published it, see `parse_as_written`.
/// Returns nothing if the bytes are another message of `List`, or malformed.
template <class List, class Message>
[[nodiscard]] std::optional<Message> decode_as(std::string_view bytes) {
  if (!is_encoded_as<List, Message>(bytes)) return std::nullopt;
  Message message;
  if (!parse_as_written(message, bytes.substr(1))) return std::nullopt;
  return message;
}

/// For servers: decodes a client's command or query, as strictly as `decode_op`.
/// Returns nothing if the bytes are another message of `List`, or malformed.
template <class List, class Message>
[[nodiscard]] std::optional<Message> decode_op_as(std::string_view bytes) {
  if (!is_encoded_as<List, Message>(bytes)) return std::nullopt;
  Message message;
  if (!message.ParseFromArray(bytes.data() + 1, static_cast<int>(bytes.size() - 1)))
    return std::nullopt;
  return message;
}

/// Optional: `using queries = op_list<...>`.
template <class M>
concept has_queries = requires { typename M::queries; };
/// Optional: `using events = op_list<...>`.
template <class M>
concept has_events = requires { typename M::events; };

namespace detail {

template <class M>
struct query_list : std::type_identity<op_list<>> {};
template <has_queries M>
struct query_list<M> : std::type_identity<typename M::queries> {};
template <class M>
struct event_list : std::type_identity<op_list<>> {};
template <has_events M>
struct event_list<M> : std::type_identity<typename M::events> {};

}  // namespace detail

/// `M::queries`, or an empty list if the machine has none.
template <class M>
using queries_of = typename detail::query_list<M>::type;
/// `M::events`, or an empty list if the machine has none.
template <class M>
using events_of = typename detail::event_list<M>::type;

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file Protobuf messages of numbers and bytes, written and read in place. A flat message is a
/// struct whose `fields(m)` ties the fields 1, 2, 3 and so on, at most 15. Bytes are string views.
#pragma once

#include "net/varint.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::net::protobuf_wire {

template <class Number>
constexpr std::size_t field_size(Number value) {
  return number_size(static_cast<std::uint64_t>(value));
}
constexpr std::size_t field_size(std::string_view value) {
  return value.empty() ? 0 : bytes_size(value.size());
}

template <class Number>
void write_field(writer& to, unsigned field, Number value) {
  to.number(field, static_cast<std::uint64_t>(value));
}
inline void write_field(writer& to, unsigned field, std::string_view value) {
  if (!value.empty()) to.bytes(field, value);
}

/// The size of a message of `size` bytes inside `Depth` others that hold nothing else.
template <std::size_t Depth>
constexpr std::size_t nested_size(std::size_t size) {
  if constexpr (Depth == 0) {
    return size;
  } else {
    return bytes_size(nested_size<Depth - 1>(size));
  }
}

/// Writes the tags and lengths of the fields that contain a message of `size` bytes.
template <unsigned Outer, unsigned... Inner>
void write_headers(writer& to, std::size_t size) {
  to.bytes_header(Outer, nested_size<sizeof...(Inner)>(size));
  if constexpr (sizeof...(Inner) != 0) write_headers<Inner...>(to, size);
}

/// Appends the bytes that Protobuf would write. `Outer` are the numbers of the fields that contain
/// the message, the outermost first.
template <unsigned... Outer, class Flat>
[[gnu::flatten]] void append_flat(std::string& out, const Flat& message) {
  const auto fields = Flat::fields(message);
  const auto size =
      std::apply([](const auto&... each) { return (field_size(each) + ...); }, fields);
  const std::size_t start = out.size();
  out.append(nested_size<sizeof...(Outer)>(size), '\0');
  writer to{out.data() + start};
  if constexpr (sizeof...(Outer) != 0) write_headers<Outer...>(to, size);
  unsigned field = 0;
  std::apply([&](const auto&... each) { (write_field(to, ++field, each), ...); }, fields);
}

/// Reads fields in the order of their numbers. A field that is not next, or not in its shortest
/// encoding, counts as absent and is not consumed.
class ordered_fields {
 public:
  explicit ordered_fields(std::string_view message)
      : at_(message.data()), end_(message.data() + message.size()) {}

  template <class Number>
  void take(unsigned field, Number& value) {
    value = static_cast<Number>(head(tag(field, wire_type::varint)));
  }
  void take(unsigned field, std::string_view& value) {
    const char* const before = at_;
    const std::uint64_t size = head(tag(field, wire_type::bytes));
    const bool is_whole = size <= static_cast<std::uint64_t>(end_ - at_);
    value = {at_, is_whole ? size : 0};
    at_ = is_whole ? at_ + size : before;
  }
  [[nodiscard]] bool took_all() const { return at_ == end_; }

 private:
  // Reads the varint after the `expected` tag; 0 if another tag is next.
  std::uint64_t head(std::uint64_t expected) {
    if (end_ - at_ < 2 || *at_ != static_cast<char>(expected)) return 0;
    auto byte = static_cast<std::uint8_t>(at_[1]);
    std::uint64_t value = byte & 0x7fU;
    const char* next = at_ + 2;
    for (unsigned shift = 7; byte >= 0x80; shift += 7) {
      if (next == end_) return 0;
      byte = static_cast<std::uint8_t>(*next++);
      if (byte == 0 || (shift == 63 && byte > 1)) return 0;
      value |= std::uint64_t{byte & 0x7fU} << shift;
    }
    at_ = next;
    return value;
  }

  const char* at_;
  const char* end_;
};

/// Parses a flat message. Returns false unless `bytes` are as `append_flat` writes them. Protobuf
/// must decide what all other bytes mean, so that every release reads them alike.
template <class Flat>
[[nodiscard, gnu::flatten]] bool read_flat(std::string_view bytes, Flat& message) {
  ordered_fields in{bytes};
  unsigned field = 0;
  std::apply([&](auto&... each) { (in.take(++field, each), ...); }, Flat::fields(message));
  return in.took_all();
}

/// Like `read_flat`, for a non-empty message that is the only field of `bytes`.
template <unsigned Outer, class Flat>
[[nodiscard, gnu::flatten]] bool read_flat_in(std::string_view bytes, Flat& message) {
  ordered_fields in{bytes};
  std::string_view body;
  in.take(Outer, body);
  return !body.empty() && in.took_all() && read_flat(body, message);
}

}  // namespace atomix::net::protobuf_wire

// SPDX-License-Identifier: Apache-2.0
/// \file Reads the requests or responses of a frame one after the other: a frame of millions of
/// small ones takes no more memory than one of them.
#pragma once

#include "net/call_messages.hpp"
#include "net/varint.hpp"

#include <optional>
#include <string_view>
#include <variant>

namespace atomix::net {

template <class Command, class Query, class Other>
class batch_reader {
 public:
  /// `payload` is an encoded batch, and outlives the reader.
  explicit batch_reader(std::string_view payload) : rest_(payload) {}

  /// Reads the next item. Returns false at the end, or at malformed bytes.
  [[nodiscard]] bool next();
  [[nodiscard]] bool is_malformed() const { return is_malformed_; }

  // The item, valid until `next`. Null if it is of another kind.
  [[nodiscard]] const Command* command() const { return std::get_if<Command>(&call_); }
  [[nodiscard]] const Query* query() const { return std::get_if<Query>(&call_); }
  /// The item, if it is neither a command nor a query.
  [[nodiscard]] Other& other() { return *parsed_; }

 private:
  [[nodiscard]] bool read(std::string_view item);

  protobuf_wire::reader rest_;
  std::variant<std::monostate, Command, Query> call_;
  std::optional<Other> parsed_;
  bool is_malformed_ = false;
};

using request_reader = batch_reader<command_request, query_request, wire::Request>;
using response_reader = batch_reader<command_reply, query_reply, wire::Response>;

}  // namespace atomix::net

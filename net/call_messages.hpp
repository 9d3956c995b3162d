// SPDX-License-Identifier: Apache-2.0
/// \file The four messages of net/wire.proto that every call needs, as flat messages. Their bytes
/// are valid as long as what they were read from. `field` is their number in a request or response.
#pragma once

#include "net/wire.pb.h"

#include <cstdint>
#include <string_view>
#include <tuple>

namespace atomix::net {

/// The only field of `wire::RequestBatch` and of `wire::ResponseBatch`.
inline constexpr unsigned batch_items_field = 1;

struct command_request {
  static constexpr unsigned field = wire::Request::kCommandFieldNumber;
  std::uint64_t session = 0;
  std::uint64_t sequence = 0;
  std::string_view entry = {};

  static auto fields(auto& m) { return std::tie(m.session, m.sequence, m.entry); }
  static command_request of(const wire::Command& m) {
    return {m.session(), m.sequence(), m.entry()};
  }
};

struct query_request {
  static constexpr unsigned field = wire::Request::kQueryFieldNumber;
  std::uint64_t session = 0;
  std::uint64_t id = 0;
  std::uint64_t seen_index = 0;
  std::uint64_t after_sequence = 0;
  wire::Consistency consistency = {};
  std::string_view query = {};
  bool at_member = false;

  static auto fields(auto& m) {
    return std::tie(
        m.session, m.id, m.seen_index, m.after_sequence, m.consistency, m.query, m.at_member);
  }
  static query_request of(const wire::Query& m) {
    return {
        m.session(),
        m.id(),
        m.seen_index(),
        m.after_sequence(),
        m.consistency(),
        m.query(),
        m.at_member()};
  }
};

struct command_reply {
  static constexpr unsigned field = wire::Response::kReplyFieldNumber;
  std::uint64_t session = 0;
  std::uint64_t sequence = 0;
  std::uint64_t index = 0;
  std::uint32_t code = 0;
  std::string_view error = {};
  std::string_view result = {};

  static auto fields(auto& m) {
    return std::tie(m.session, m.sequence, m.index, m.code, m.error, m.result);
  }
  static command_reply of(const wire::Reply& m) {
    return {m.session(), m.sequence(), m.index(), m.code(), m.error(), m.result()};
  }
};

struct query_reply {
  static constexpr unsigned field = wire::Response::kQueryReplyFieldNumber;
  std::uint64_t id = 0;
  std::uint64_t index = 0;
  std::uint32_t code = 0;
  std::string_view error = {};
  std::string_view result = {};
  std::uint64_t last_event = 0;
  bool is_declined = false;

  static auto fields(auto& m) {
    return std::tie(m.id, m.index, m.code, m.error, m.result, m.last_event, m.is_declined);
  }
  static query_reply of(const wire::QueryReply& m) {
    return {m.id(), m.index(), m.code(), m.error(), m.result(), m.last_event(), m.is_declined()};
  }
};

}  // namespace atomix::net

// SPDX-License-Identifier: Apache-2.0
/// \file Commands and queries of resources/session.proto as flat messages (net/flat_message.hpp).
#pragma once

#include "resources/session.pb.h"

#include <cstdint>
#include <string_view>
#include <tuple>

namespace atomix::actors {

struct command_content {
  static constexpr unsigned field = log::Entry::kCommandFieldNumber;
  std::uint64_t session = 0;
  std::uint64_t sequence = 0;
  std::string_view resource = {};
  std::string_view type = {};
  std::string_view operation = {};
  std::uint64_t replies_seen = 0;
  std::uint64_t events_seen = 0;
  std::string_view caller = {};
  std::uint64_t unless_held = 0;

  static auto fields(auto& m) {
    return std::tie(
        m.session,
        m.sequence,
        m.resource,
        m.type,
        m.operation,
        m.replies_seen,
        m.events_seen,
        m.caller,
        m.unless_held);
  }
};

struct query_content {
  std::string_view resource = {};
  std::string_view type = {};
  std::string_view operation = {};
  std::uint64_t own_after = 0;
  std::string_view caller = {};

  static auto fields(auto& m) {
    return std::tie(m.resource, m.type, m.operation, m.own_after, m.caller);
  }
  static query_content of(const log::Query& m) {
    return {m.resource(), m.type(), m.operation(), m.own_after(), m.caller()};
  }
};

}  // namespace atomix::actors

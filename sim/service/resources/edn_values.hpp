// SPDX-License-Identifier: Apache-2.0
/// \file Converts the values of resources to EDN, for histories.
#pragma once

#include "sim/checker/history/history.hpp"

#include <string_view>

namespace atomix::sim {

/// Converts decimal numbers to numbers, and everything else to text. Different bytes stay
/// different.
[[nodiscard]] checker::value edn_of_bytes(std::string_view bytes);

/// The field `value` of a message, or nil.
template <class Message>
[[nodiscard]] checker::value edn_value(const Message& m) {
  return m.has_value() ? edn_of_bytes(m.value()) : checker::value{};
}

/// Maps a yes or no in an answer to an outcome: a history records a no as a call without effect.
[[nodiscard]] inline checker::certainty done_if(bool yes) {
  return yes ? checker::certainty::ok : checker::certainty::failed;
}

/// Parses an answer. The result is empty if the bytes are malformed.
template <class Message>
[[nodiscard]] Message parsed(std::string_view bytes) {
  Message m;
  if (!m.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) m.Clear();
  return m;
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file Values in the words of histories, which are EDN.
#pragma once

#include "sim/checker/history/history.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::sim {

/// Decimal numbers as numbers, everything else as text: different bytes stay different.
[[nodiscard]] checker::value edn_of_bytes(std::string_view bytes);

/// The field `value` of a message, or nil.
template <class Message>
[[nodiscard]] checker::value edn_value(const Message& m) {
  return m.has_value() ? edn_of_bytes(m.value()) : checker::value{};
}

/// A refusal in the answer, not an error: a history tells it as a call without effect.
[[nodiscard]] inline checker::certainty done_if(bool yes) {
  return yes ? checker::certainty::ok : checker::certainty::failed;
}

/// An answer, which is empty if it is malformed.
template <class Message>
[[nodiscard]] Message parsed(std::string_view bytes) {
  Message m;
  if (!m.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) m.Clear();
  return m;
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file A user's type whose codec cannot decode one of the texts that generators write.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/call_text.hpp"

#include "resources/handle/codec.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_replace.h>

#include <string>
#include <string_view>

namespace atomix {

namespace sim {

struct picky_text {
  std::string text;
};

inline std::string fields_of(const picky_text& value) {
  return as_text(value.text);
}

inline constexpr const char* undecodable_text = "\"b\"";

/// Returns the result of a query that would be `plain` with strings. Both are as `as_text` has
/// them.
[[nodiscard]] inline std::string after_decoding(const std::string& plain) {
  return absl::StrContains(plain, undecodable_text) ? as_text(absl::DataLossError("")) : plain;
}
/// Like `after_decoding`, for a command, which has taken effect.
[[nodiscard]] inline std::string after_decoding_reply(const std::string& plain) {
  if (!absl::StrContains(plain, undecodable_text)) return plain;
  return as_text(unknown_outcome(absl::DataLossError("")));
}
/// Like `after_decoding`, for an event followed by its status. Only the part that cannot be decoded
/// is absent.
[[nodiscard]] inline std::string after_decoding_event(const std::string& plain) {
  if (plain.empty()) return plain;
  const bool fails = absl::StrContains(plain, undecodable_text);
  return absl::StrReplaceAll(plain, {{undecodable_text, "nil"}})
         + as_text(fails ? absl::DataLossError("") : absl::OkStatus());
}

/// As `wait_for_call`. An error of the codec says nothing about the session.
template <class T>
void wait_for_decoding(calling_client& by, const future<T>& call) {
  by.call_began();
  call.then([&by](const result_t<T>& result) {
    by.call_ended(absl::IsDataLoss(result.status()) ? absl::OkStatus() : result.status());
  });
}

}  // namespace sim

template <>
struct codec<sim::picky_text> {
  static std::string encode(const sim::picky_text& value) { return value.text; }
  static absl::StatusOr<sim::picky_text> decode(std::string_view bytes) {
    if (bytes == "b") return absl::DataLossError("not this one");
    return sim::picky_text{std::string{bytes}};
  }
};

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
/// \file One text form for the arguments and results of public calls, and for messages of machines.
/// Equal texts mean equal values, so they are compared, and shown if they differ.
#pragma once

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>
#include <google/protobuf/message.h>

#include <string>
#include <string_view>
#include <type_traits>

namespace atomix::sim {

/// Returns the bytes in quotes. Long ones are shortened to their beginning and a checksum.
[[nodiscard]] std::string text_of_bytes(std::string_view bytes);
/// Returns `ok`, or the code and whether the outcome is unknown.
[[nodiscard]] std::string text_of_status(const absl::Status& status);
/// As `text_of_all` of its fields, without the numbers of handles and listeners.
[[nodiscard]] std::string text_of_message(const google::protobuf::Message& message);

template <class T>
[[nodiscard]] std::string as_text(const T& value);

/// Formats values as `(1 "a" nil)`. A single value has no parentheses.
template <class... Values>
[[nodiscard]] std::string text_of_all(const Values&... values) {
  std::string text;
  (absl::StrAppend(&text, text.empty() ? "" : " ", as_text(values)), ...);
  return sizeof...(values) == 1 ? text : absl::StrCat("(", text, ")");
}

/// A structure of the public API needs a function `fields_of` in its namespace.
template <class T>
std::string as_text(const T& value) {
  if constexpr (std::is_same_v<T, std::nullopt_t>) {
    return "nil";
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    return text_of_bytes(value);
  } else if constexpr (std::is_enum_v<T>) {
    return std::to_string(static_cast<int>(value));
  } else if constexpr (std::is_integral_v<T>) {
    return std::to_string(value);
  } else if constexpr (std::is_base_of_v<google::protobuf::Message, T>) {
    return text_of_message(value);
  } else if constexpr (std::is_same_v<T, absl::Status>) {
    return text_of_status(value);
  } else if constexpr (requires { value.ok(); }) {
    return value.ok() ? as_text(*value) : text_of_status(value.status());
  } else if constexpr (requires { value.has_value(); }) {
    return value ? as_text(*value) : "nil";
  } else if constexpr (requires { value.count(); }) {
    return std::to_string(value.count());
  } else if constexpr (requires { value.is_none(); }) {
    return std::to_string(value.value());
  } else if constexpr (requires { value.first; }) {
    return text_of_all(value.first, value.second);
  } else if constexpr (requires { value.begin(); }) {
    std::string text;
    for (const auto& each : value)
      absl::StrAppend(&text, text.empty() ? "" : " ", as_text(each));
    return absl::StrCat("[", text, "]");
  } else {
    return fields_of(value);
  }
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file How values of the user become bytes. Specialise `codec` for types of your own; Protobuf
/// messages work as they are.
///
/// Replicas compare and order bytes, never values: a codec should give equal bytes for equal values
/// (Protobuf does not promise that between versions or with maps: do not use such values in
/// compare-and-set).
#pragma once

#include <absl/status/statusor.h>

#include <charconv>
#include <concepts>
#include <string>
#include <string_view>
#include <type_traits>

namespace atomix {

/// Converts values of type `T` to bytes and back.
/// Requires: `static std::string encode(const T&)` and
/// `static absl::StatusOr<T> decode(std::string_view)`, each undoing the other.
/// What `encode` throws reaches the caller, and nothing is sent. What `decode` throws is logged,
/// and counts as an error that it returned: internal. `decode` runs on the thread that reads the
/// result, or before the continuation or listener, and may wait where they may.
template <class T>
struct codec;

/// Strings are stored as they are, and may hold any bytes.
template <>
struct codec<std::string> {
  /// Copies the string, without a length or a terminator.
  static std::string encode(const std::string& value) { return value; }
  /// Copies the bytes. Never fails.
  static absl::StatusOr<std::string> decode(std::string_view bytes) { return std::string(bytes); }
};

/// Booleans are stored as text.
template <>
struct codec<bool> {
  /// Returns "true" or "false".
  static std::string encode(bool value) { return value ? "true" : "false"; }
  /// Errors: invalid_argument – the bytes are neither "true" nor "false".
  static absl::StatusOr<bool> decode(std::string_view bytes) {
    if (bytes == "true") return true;
    if (bytes == "false") return false;
    return absl::InvalidArgumentError("The stored bytes are neither true nor false.");
  }
};

/// Integers and floating point numbers as decimal text, so that the command line and clients in
/// other languages read the same. It is the shortest text that parses to the same number.
template <class T>
  requires std::is_arithmetic_v<T>
struct codec<T> {
  /// The text does not depend on the locale.
  static std::string encode(T value) {
    char text[64];
    const auto end = std::to_chars(text, text + sizeof text, value).ptr;
    return {text, end};
  }
  /// Errors: invalid_argument – the bytes are not exactly one number in the range of `T`.
  static absl::StatusOr<T> decode(std::string_view bytes) {
    T value{};
    const char* const end = bytes.data() + bytes.size();
    const auto parsed = std::from_chars(bytes.data(), end, value);
    if (parsed.ec == std::errc{} && parsed.ptr == end) return value;
    return absl::InvalidArgumentError(
        "The stored bytes are not a number, or one too large for this type.");
  }
};

/// Protobuf messages, recognised by their shape: this header does not need Protobuf.
template <class T>
  requires requires(T message, const T& other, const std::string& bytes) {
    { other.SerializeAsString() } -> std::same_as<std::string>;
    { message.ParseFromString(bytes) } -> std::same_as<bool>;
  }
struct codec<T> {
  /// Uses Protobuf's binary format, in which equal messages may have different bytes.
  static std::string encode(const T& value) { return value.SerializeAsString(); }
  /// Errors: invalid_argument – Protobuf cannot parse the bytes as a `T`.
  static absl::StatusOr<T> decode(std::string_view bytes) {
    T value;
    if (value.ParseFromString(std::string(bytes))) return value;
    return absl::InvalidArgumentError("The stored bytes are not a message of this type.");
  }
};

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
/// \file What `state()` returns, and which kinds of members it may name.
#pragma once

#include "resources/state/state_version.hpp"

#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

namespace google::protobuf {
class Message;  // NOLINT(readability-identifier-naming)
}  // namespace google::protobuf

namespace atomix::resources {

/// Members that are saved and loaded, but in which replicas may differ for a while. In `state()`
/// they come after the compared members.
template <class... Members>
struct not_compared {
  /// Refers to the members, and copies nothing. Use it inside `fields`.
  explicit not_compared(Members&... members) : all(members...) {}
  /// The members, in the order in which they are saved.
  std::tuple<Members&...> all;
};

/// What `since` returns.
template <type_version Version, class... Members>
struct added_fields {
  /// The first version that has these members.
  static constexpr type_version version = Version;
  /// The members, in the order in which they are saved.
  std::tuple<Members...> all;
};

/// Like `std::tie`, but it also takes `since` and `not_compared`:
///
///   auto state() { return fields(permits_, holders_, since<1>(grants_)); }
template <class... Members>
[[nodiscard]] std::tuple<Members...> fields(Members&&... members) {
  return std::tuple<Members...>(std::forward<Members>(members)...);
}

/// Members that a version of the type has added, after all earlier ones. Until that version is in
/// force they are neither saved nor compared. Then they begin with their initial values.
template <type_version Version, class... Members>
[[nodiscard]] added_fields<Version, Members...> since(Members&&... members) {
  return {fields(std::forward<Members>(members)...)};
}

namespace detail {

template <class T>
inline constexpr bool is_tuple = false;
template <class... T>
inline constexpr bool is_tuple<std::tuple<T...>> = true;
template <class T>
inline constexpr bool is_not_compared = false;
template <class... T>
inline constexpr bool is_not_compared<not_compared<T...>> = true;
template <class T>
inline constexpr bool is_added = false;
template <type_version Version, class... T>
inline constexpr bool is_added<added_fields<Version, T...>> = true;

template <class T>
concept plain_number = std::integral<T> || std::is_enum_v<T>;
template <class T>
concept pair = requires(T value) {
  value.first;
  value.second;
};
template <class T>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_optional<std::optional<T>> = true;
template <class T>
inline constexpr bool is_variant = false;
template <class... T>
inline constexpr bool is_variant<std::variant<T...>> = true;
template <class T>
inline constexpr bool is_duration = false;
template <class Number, class Unit>
inline constexpr bool is_duration<std::chrono::duration<Number, Unit>> = true;
template <class T>
inline constexpr bool is_array = false;
template <class T, std::size_t Size>
inline constexpr bool is_array<std::array<T, Size>> = true;
template <class T>
concept stored_message = std::derived_from<T, google::protobuf::Message>;
/// A type of `raft/base/strong.hpp`.
template <class T>
concept strong_number = !is_optional<T> && !stored_message<T> && requires(const T& value) {
  { value.value() } -> std::same_as<std::uint64_t>;
};
template <class T>
concept container = requires(T& value, typename T::value_type item) {
  value.clear();
  value.insert(value.end(), std::move(item));
};
/// A hash table. Equal ones may differ in their order.
template <class T>
concept unordered = requires { typename T::hasher; };
template <class T>
concept mapping = requires { typename T::mapped_type; };

// The element type of a container; for a map, with a non-const key.
template <class T>
struct element {
  using type = typename T::value_type;
};
template <mapping T>
struct element<T> {
  using type = std::pair<typename T::key_type, typename T::mapped_type>;
};

// Each alternative is a tuple of its own, so that the shape shows where it ends.
template <class T>
struct alternatives;
template <class... T>
struct alternatives<std::variant<T...>> {
  using type = std::tuple<std::tuple<T>...>;
};

template <class T>
using fields_of = decltype(std::declval<T&>().state());
template <class T>
using first_of = std::remove_cvref_t<decltype(std::declval<T>().first)>;
template <class T>
using second_of = std::remove_cvref_t<decltype(std::declval<T>().second)>;

}  // namespace detail

/// A class with a `state()` as resources/state/state.hpp describes it.
template <class T>
concept describes_state = requires(T& it) {
  it.state();
  requires detail::is_tuple<decltype(it.state())>;
};

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file The structure of a state as text. A snapshot records it, so that a changed `state()` is
/// refused and not misread.
#pragma once

#include "resources/state/state_fields.hpp"

#include "raft/base/shared_bytes.hpp"

#include <concepts>
#include <string>
#include <tuple>
#include <type_traits>
#include <variant>

namespace atomix::resources {

/// Appends the structure of T's state as text, which is equal for types that read each other's
/// bytes.
/// `Outer` are the classes that contain it.
template <class T, class... Outer>
void append_shape(std::string& out, type_version version = newest_version) {
  [[maybe_unused]] const auto append_all =
      [&]<class... Member>(std::type_identity<std::tuple<Member...>>) {
        (append_shape<std::remove_cvref_t<Member>, Outer...>(out, version), ...);
      };
  if constexpr ((std::same_as<T, Outer> || ...)) {
    out += '^';  // a recursive type, like the node of a tree
  } else if constexpr (describes_state<T>) {
    append_shape<detail::fields_of<T>, T, Outer...>(out, version);
  } else if constexpr (detail::is_tuple<T>) {
    out += '{';
    append_all(std::type_identity<T>{});
    out += '}';
  } else if constexpr (detail::is_not_compared<T>) {
    append_shape<decltype(T::all), Outer...>(out, version);
  } else if constexpr (detail::is_added<T>) {
    if (version >= T::version) append_all(std::type_identity<decltype(T::all)>{});
  } else if constexpr (detail::plain_number<T> || detail::strong_number<T>) {
    out += 'n';
  } else if constexpr (std::same_as<T, std::string> || std::same_as<T, shared_bytes>) {
    out += 's';
  } else if constexpr (detail::pair<T>) {
    append_shape<detail::first_of<T>, Outer...>(out, version);
    append_shape<detail::second_of<T>, Outer...>(out, version);
  } else if constexpr (detail::is_optional<T>) {
    out += '?';
    append_shape<typename T::value_type, Outer...>(out, version);
  } else if constexpr (detail::stored_message<T>) {
    out += 'm';
  } else if constexpr (detail::is_duration<T>) {
    out += '<' + std::to_string(T::period::num) + '/' + std::to_string(T::period::den) + '>';
  } else if constexpr (detail::is_variant<T>) {
    out += '|';
    append_shape<typename detail::alternatives<T>::type, Outer...>(out, version);
  } else if constexpr (detail::is_array<T>) {
    out += '[' + std::to_string(std::tuple_size_v<T>) + ']';
    append_shape<std::tuple<typename T::value_type>, Outer...>(out, version);
  } else if constexpr (!std::same_as<T, std::monostate>) {
    static_assert(detail::container<T>, "a member of this type needs a state() of its own");
    out += '*';
    append_shape<typename detail::element<T>::type, Outer...>(out, version);
  }
}
/// The text of `append_shape` for a `T` at this version.
template <class T>
[[nodiscard]] std::string shape_of(type_version version = newest_version) {
  std::string shape;
  append_shape<T>(shape, version);
  return shape;
}

}  // namespace atomix::resources

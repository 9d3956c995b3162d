// SPDX-License-Identifier: Apache-2.0
/// \file Finds mistakes in `state()` at compile time, and names the remedy in a short message.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/state/state_fields.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

namespace atomix::resources::detail {

enum class state_fault : std::uint8_t {
  none,
  unordered,
  copies,
  pointer,
  fraction,
  no_state,
  added_in_front,
  unknown_version,
};

/// A fault, and the type that has it.
template <state_fault Fault, class Where = void>
struct state_problem {
  static constexpr state_fault fault = Fault;
  using where = Where;
};
using no_state_problem = state_problem<state_fault::none>;

/// The first problem, else `no_state_problem`.
template <class First = no_state_problem, class... Rest>
constexpr auto first_problem() {
  if constexpr (sizeof...(Rest) == 0 || First::fault != state_fault::none) {
    return First{};
  } else {
    return first_problem<Rest...>();
  }
}

template <class T>
concept points = std::is_pointer_v<T> || std::same_as<T, std::string_view>
                 || requires { typename T::element_type; };

template <class Field>
inline constexpr bool names_members =
    std::is_lvalue_reference_v<Field> && !std::is_const_v<std::remove_reference_t<Field>>;
template <class... Fields>
inline constexpr bool names_members<std::tuple<Fields...>> = (names_members<Fields> && ...);
template <class... Members>
inline constexpr bool names_members<not_compared<Members...>> = true;
template <type_version Version, class... Fields>
inline constexpr bool names_members<added_fields<Version, Fields...>> =
    (names_members<Fields> && ...);

template <class Field>
inline constexpr type_version version_of_field = 0;
template <type_version Version, class... Fields>
inline constexpr type_version version_of_field<added_fields<Version, Fields...>> = Version;

template <class Tuple>
inline constexpr bool is_in_order = false;
template <class... Fields>
inline constexpr bool is_in_order<std::tuple<Fields...>> = std::ranges::is_sorted(
    std::array<type_version, sizeof...(Fields)>{version_of_field<Fields>...});

template <class T, type_version Newest, class... Outer>
constexpr auto examine();

template <type_version Newest, class... Outer, class... Fields>
constexpr auto examine_all(std::type_identity<std::tuple<Fields...>>) {
  return first_problem<decltype(examine<std::remove_cvref_t<Fields>, Newest, Outer...>())...>();
}

template <class T, type_version Newest, class... Outer>
constexpr auto examine_class() {
  if constexpr (!names_members<fields_of<T>>) {
    return state_problem<state_fault::copies, T>{};
  } else if constexpr (!is_in_order<fields_of<T>>) {
    return state_problem<state_fault::added_in_front, T>{};
  } else {
    return examine<fields_of<T>, Newest, T, Outer...>();
  }
}

/// A `state_problem` for a member of type T. `Outer` are the classes that contain it.
template <class T, type_version Newest, class... Outer>
constexpr auto examine() {
  using std::type_identity;
  // NOLINTBEGIN(bugprone-branch-clone): the order is that of `walk_state`
  if constexpr ((std::same_as<T, Outer> || ...)) {
    return no_state_problem{};
  } else if constexpr (describes_state<T>) {
    return examine_class<T, Newest, Outer...>();
  } else if constexpr (is_tuple<T>) {
    return examine_all<Newest, Outer...>(type_identity<T>{});
  } else if constexpr (version_of_field<T> > Newest) {
    return state_problem<state_fault::unknown_version, T>{};
  } else if constexpr (is_not_compared<T> || is_added<T>) {
    return examine<decltype(T::all), Newest, Outer...>();
  } else if constexpr (plain_number<T> || strong_number<T> || std::same_as<T, std::string>) {
    return no_state_problem{};
  } else if constexpr (stored_message<T> || std::same_as<T, std::monostate>) {
    return no_state_problem{};
  } else if constexpr (is_duration<T>) {
    return examine<typename T::rep, Newest, Outer...>();
  } else if constexpr (is_variant<T>) {
    return examine<typename alternatives<T>::type, Newest, Outer...>();
  } else if constexpr (std::is_floating_point_v<T>) {
    return state_problem<state_fault::fraction, T>{};
  } else if constexpr (points<T>) {
    return state_problem<state_fault::pointer, T>{};
  } else if constexpr (is_optional<T>) {
    return examine<typename T::value_type, Newest, Outer...>();
  } else if constexpr (pair<T>) {
    return examine<std::tuple<first_of<T>, second_of<T>>, Newest, Outer...>();
  } else if constexpr (unordered<T>) {
    return state_problem<state_fault::unordered, T>{};
  } else if constexpr (container<T> || is_array<T>) {
    return examine<typename element<T>::type, Newest, Outer...>();
  } else {
    return state_problem<state_fault::no_state, T>{};
  }
  // NOLINTEND(bugprone-branch-clone)
}

/// Does not compile if there is a `Fault`. The compiler names the `Type` that has it.
template <state_fault Fault, class Type>
struct state_report {
  static_assert(
      Fault != state_fault::unordered,
      "state() names an unordered container, whose order differs between replicas. Use std::map, "
      "std::set or large_map.");
  static_assert(
      Fault != state_fault::copies,
      "state() returns copies or constants, so a snapshot could not be loaded. Write "
      "'auto state() { return std::tie(a, b); }', without const and without make_tuple.");
  static_assert(
      Fault != state_fault::pointer,
      "state() names a pointer or a view, which means nothing on another replica. Store the value "
      "itself, a std::optional of it, or its key.");
  static_assert(
      Fault != state_fault::fraction,
      "state() names a floating-point number, which replicas may round differently. Store an "
      "integer in a smaller unit, such as cents.");
  static_assert(
      Fault != state_fault::no_state,
      "state() names a type that cannot be saved. Use integers, enums, std::string, Protobuf "
      "messages, std::chrono durations, pairs, optionals, variants and standard containers, or "
      "give the type a state() of its own.");
  static_assert(
      Fault != state_fault::added_in_front,
      "Fields in since<N>() must stand at the end of state(), in the order of their versions.");
  static_assert(
      Fault != state_fault::unknown_version,
      "state() has since<N>() of a later version than its machine. Raise the machine's "
      "'static constexpr unsigned version'.");
};

}  // namespace atomix::resources::detail

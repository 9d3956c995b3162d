// SPDX-License-Identifier: Apache-2.0
/// \file Replicated state, described once: for comparing replicas, for saving and for loading.
///
/// A class names its members, in a fixed order:
///
///   auto state() { return std::tie(balance_, accounts_); }
///
/// They may be numbers, enums, the types of `raft/base/ids.hpp`, strings, Protobuf messages,
/// durations, pairs, optionals, variants, containers of the standard library, and classes that have
/// a `state()` too. A member that is derived from others is left out; an optional
/// `void on_loaded()` rebuilds it after loading. Later versions of a type add members with `since`
/// (resources/state/state_fields.hpp).
/// For many thousands of entries, prefer `large_map` (resources/state/large_map.hpp).
#pragma once

#include "resources/state/state_fields.hpp"
#include "resources/state/state_reader.hpp"
#include "resources/state/state_shape.hpp"

#include "raft/base/shared_bytes.hpp"

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

namespace atomix::resources {

class state_writer;

/// The entries that a container had at one moment. The container may change or be destroyed
/// meanwhile.
class frozen_entries {
 public:
  frozen_entries() = default;
  frozen_entries(const frozen_entries&) = delete;
  frozen_entries& operator=(const frozen_entries&) = delete;
  virtual ~frozen_entries() = default;
  /// Writes the next entries, about `budget` bytes. Returns true when all are written.
  [[nodiscard]] virtual bool write_some(state_writer& to, std::size_t budget) = 0;
};

/// A visitor that gets a state piece by piece, in a fixed order.
class state_walk : public state_version {
 public:
  state_walk() = default;
  state_walk(const state_walk&) = delete;
  state_walk& operator=(const state_walk&) = delete;
  virtual ~state_walk() = default;
  /// Takes the next integer, enumerator or container size.
  virtual void number(std::uint64_t value) = 0;
  /// Takes the next string. The view is valid during the call only.
  virtual void bytes(std::string_view value) = 0;
  /// Whether the walk also wants the `not_compared` members.
  [[nodiscard]] virtual bool takes_all() const { return false; }
  /// Whether the walk wants the fields of a Protobuf message, and not its encoding.
  [[nodiscard]] virtual bool takes_fields() const { return false; }
  /// Whether the walk ignores all further input.
  [[nodiscard]] virtual bool has_stopped() const { return false; }
  /// Returns where to put frozen entries, which the walk reads later. Null: it needs the entries
  /// now.
  [[nodiscard]] virtual std::shared_ptr<frozen_entries>* place_for_frozen() { return nullptr; }
};

namespace detail {

void walk_message(const google::protobuf::Message& message, state_walk& walk);
void load_message(google::protobuf::Message& message, state_reader& from);

template <class T>
concept freezes = requires(const T& value) {
  { value.freeze(newest_version) } -> std::same_as<std::shared_ptr<frozen_entries>>;
};

/// Gives `walk` the entries in frozen form. Returns false if it needs them now.
template <class T>
bool defer_entries(const T& entries, state_walk& walk) {
  if constexpr (freezes<T>) {
    auto* const place = entries.empty() ? nullptr : walk.place_for_frozen();
    if (place != nullptr) *place = entries.freeze(walk.version());
    return place != nullptr;
  }
  return false;
}

}  // namespace detail

/// Passes `value` to `walk`, member by member.
template <class T>
void walk_state(const T& value, state_walk& walk) {
  if constexpr (describes_state<T>) {
    // `state()` is not const because loading uses it too; here it is only read.
    walk_state(const_cast<T&>(value).state(), walk);  // NOLINT(*-const-cast)
  } else if constexpr (detail::is_tuple<T>) {
    std::apply([&walk](const auto&... member) { (walk_state(member, walk), ...); }, value);
  } else if constexpr (detail::is_not_compared<T>) {
    if (walk.takes_all()) walk_state(value.all, walk);
  } else if constexpr (detail::is_added<T>) {
    if (walk.version() >= T::version) walk_state(value.all, walk);
  } else if constexpr (detail::plain_number<T>) {
    walk.number(static_cast<std::uint64_t>(value));
  } else if constexpr (std::same_as<T, std::string>) {
    walk.bytes(value);
  } else if constexpr (std::same_as<T, shared_bytes>) {
    walk.bytes(value.view());
  } else if constexpr (detail::pair<T>) {
    walk_state(value.first, walk);
    walk_state(value.second, walk);
  } else if constexpr (detail::is_optional<T>) {
    walk.number(value.has_value() ? 1 : 0);
    if (value.has_value()) walk_state(*value, walk);
  } else if constexpr (detail::strong_number<T>) {
    walk.number(value.value());
  } else if constexpr (detail::stored_message<T>) {
    detail::walk_message(value, walk);
  } else if constexpr (detail::is_duration<T>) {
    walk_state(value.count(), walk);
  } else if constexpr (detail::is_variant<T>) {
    // An exception has emptied it. The snapshot must load all the same.
    if (value.valueless_by_exception()) return walk_state(T{}, walk);
    walk.number(value.index());
    std::visit([&walk](const auto& held) { walk_state(held, walk); }, value);
  } else if constexpr (!std::same_as<T, std::monostate>) {
    static_assert(
        detail::container<T> || detail::is_array<T>,
        "a member of this type needs a state() of its own");
    static_assert(!detail::unordered<T>, "the order of a hash table differs between replicas");
    walk.number(value.size());
    if (detail::defer_entries(value, walk)) return;
    for (const auto& item : value) {
      if (walk.has_stopped()) return;
      walk_state(item, walk);
    }
  }
}

/// Serializes a state.
class state_writer final : public state_walk {
 public:
  /// Which members are written.
  enum class scope : std::uint8_t {
    saved,    ///< all members
    compared  ///< without those that are `not_compared`
  };
  state_writer() = default;
  /// Writes only the members that exist in this version of the type.
  explicit state_writer(type_version version, scope what = scope::saved) : scope_(what) {
    use_version(version);
  }

  void number(std::uint64_t value) override {
    for (; value >= 0x80; value >>= 7U)
      written_ += static_cast<char>(value | 0x80U);
    written_ += static_cast<char>(value);
  }
  void bytes(std::string_view value) override {
    number(value.size());
    written_ += value;
  }
  [[nodiscard]] bool takes_all() const override { return scope_ == scope::saved; }
  /// Adds what another writer wrote.
  void append(std::string_view written) { written_ += written; }
  /// The number of bytes written since the last `take`.
  [[nodiscard]] std::size_t size() const { return written_.size(); }
  /// Returns the written bytes, and leaves the writer empty.
  [[nodiscard]] std::string take() { return std::exchange(written_, {}); }

 private:
  std::string written_;  // numbers are varints: seven bits per byte, lowest first
  scope scope_ = scope::saved;
};

/// Loads `value` from the reader. Malformed input shows afterwards in `from.ok()`.
template <class T>
void load_state(T& value, state_reader& from);

namespace detail {

template <std::size_t Index = 0, class Variant>
void load_alternative(Variant& value, std::uint64_t index, state_reader& from) {
  if constexpr (Index < std::variant_size_v<Variant>) {
    if (index != Index) return load_alternative<Index + 1>(value, index, from);
    load_state(value.template emplace<Index>(), from);
  } else {
    from.fail();
  }
}

template <class T>
void load_elements(T& all, state_reader& from) {
  if constexpr (is_array<T>) {
    if (from.number() != all.size()) from.fail();
    for (auto& item : all)
      load_state(item, from);
  } else {
    static_assert(container<T>, "a member of this type needs a state() of its own");
    all.clear();
    for (std::uint64_t left = from.number(); left > 0 && from.ok(); --left) {
      typename element<T>::type item{};
      load_state(item, from);
      all.insert(all.end(), std::move(item));
    }
  }
}

}  // namespace detail

template <class T>
void load_state(T& value, state_reader& from) {
  if constexpr (describes_state<T>) {
    auto members = value.state();
    load_state(members, from);
    if constexpr (requires { value.on_loaded(); }) {
      if (from.ok()) value.on_loaded();
    }
  } else if constexpr (detail::is_tuple<T>) {
    std::apply([&from](auto&... member) { (load_state(member, from), ...); }, value);
  } else if constexpr (detail::is_not_compared<T>) {
    load_state(value.all, from);
  } else if constexpr (detail::is_added<T>) {
    if (from.version() >= T::version) load_state(value.all, from);
  } else if constexpr (detail::plain_number<T>) {
    const std::uint64_t number = from.number();
    value = static_cast<T>(number);
    if (static_cast<std::uint64_t>(value) != number) from.fail();
  } else if constexpr (std::same_as<T, std::string>) {
    value = from.bytes();
  } else if constexpr (std::same_as<T, shared_bytes>) {
    value = shared_bytes{std::string{from.bytes()}};
  } else if constexpr (detail::pair<T>) {
    load_state(value.first, from);
    load_state(value.second, from);
  } else if constexpr (detail::is_optional<T>) {
    value.reset();
    if (from.number() == 0) return;
    typename T::value_type item{};
    load_state(item, from);
    value = std::move(item);
  } else if constexpr (detail::strong_number<T>) {
    value = T{from.number()};
  } else if constexpr (detail::stored_message<T>) {
    detail::load_message(value, from);
  } else if constexpr (detail::is_duration<T>) {
    typename T::rep count{};
    load_state(count, from);
    value = T{count};
  } else if constexpr (detail::is_variant<T>) {
    detail::load_alternative(value, from.number(), from);
  } else if constexpr (!std::same_as<T, std::monostate>) {
    detail::load_elements(value, from);
  }
}

/// Serializes `value` for `load_from`.
template <class T>
[[nodiscard]] std::string saved(const T& value, type_version version = newest_version) {
  state_writer writer{version};
  walk_state(value, writer);
  return writer.take();
}

/// Loads `value` from `bytes`. Returns false if they are malformed; `value` is then unusable.
template <class T>
[[nodiscard]] bool load_from(
    std::string_view bytes, T& value, type_version version = newest_version) {
  state_reader reader{bytes};
  reader.use_version(version);
  load_state(value, reader);
  return reader.ended_well();
}

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file Values in histories: one type for any EDN value, which can be compared, hashed and
/// printed.
#pragma once

#include "actors/history/shared.hpp"

#include <compare>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace atomix::checker {

class value;

/// An EDN keyword: `:ok` has the name "ok".
struct keyword {
  std::string name;  ///< without the colon
  friend auto operator<=>(const keyword&, const keyword&) = default;
};

/// An EDN symbol: a word without a colon.
struct symbol {
  std::string name;  ///< as it is written
  friend auto operator<=>(const symbol&, const symbol&) = default;
};

/// Vectors and lists; they are equal if their elements are.
struct list {
  std::vector<value> items;  ///< in order
  friend bool operator==(const list& a, const list& b);
  friend std::strong_ordering operator<=>(const list& a, const list& b);
};

/// A map or a set, sorted by key, with unique keys. In a set all values are nil.
struct dictionary {
  std::vector<std::pair<value, value>> entries;  ///< keys with their values
  bool is_set = false;                           ///< only the keys count
  friend bool operator==(const dictionary& a, const dictionary& b);
  friend std::strong_ordering operator<=>(const dictionary& a, const dictionary& b);
};

/// `#tag value`. Its one item is the value.
struct tagged {
  std::string tag;           ///< without the leading hash sign
  std::vector<value> items;  ///< exactly one
  friend bool operator==(const tagged& a, const tagged& b);
  friend std::strong_ordering operator<=>(const tagged& a, const tagged& b);
};

/// An argument, a result or a model's state: any value of EDN. It is nil by default.
/// A regular type. The order is total: first by kind, then by content. Copies share strings and
/// collections.
class value {
 public:
  /// All kinds of content, in their sort order. `std::monostate` is nil.
  using data = std::variant<
      std::monostate,
      bool,
      std::int64_t,
      double,
      std::string,
      keyword,
      symbol,
      list,
      dictionary,
      tagged>;

  value() = default;  // nil
  // NOLINTBEGIN(google-explicit-constructor)
  /// A boolean, which equals no integer.
  value(bool b) : held_(b) {}
  /// An integer.
  value(std::int64_t n) : held_(n) {}
  /// An integer, stored as `std::int64_t`.
  value(int n) : held_(std::int64_t{n}) {}
  /// An unsigned integer, such as a count or an index. Requires: below 2^63.
  template <std::unsigned_integral Number>
    requires(sizeof(Number) >= sizeof(int))
  value(Number n) : held_(static_cast<std::int64_t>(n)) {}
  /// A string. For a keyword, use `word`.
  value(std::string text) : held_(shared{std::move(text)}) {}
  /// A string, copied from a literal. Requires: not null.
  value(const char* text) : value(std::string{text}) {}
  /// A value of any kind.
  value(data d);
  // NOLINTEND(google-explicit-constructor)
  /// Shares strings and collections with the source, until one of the two changes.
  value(const value&) = default;
  /// Takes over the content, and leaves `other` nil.
  value(value&& other) noexcept : held_(std::exchange(other.held_, {})) {}
  /// Shares strings and collections with the source, until one of the two changes.
  value& operator=(const value&) = default;
  /// Takes over the content, and leaves `other` nil.
  value& operator=(value&& other) noexcept {
    held_ = std::exchange(other.held_, {});
    return *this;
  }
  ~value() = default;
  /// A list of these items: `[1 2]` in EDN.
  static value of(std::vector<value> items) { return data{list{std::move(items)}}; }
  /// A keyword: `word("ok")` is `:ok` in EDN.
  static value word(std::string name) { return data{keyword{std::move(name)}}; }
  /// A set of these items. Order and duplicates do not matter.
  static value set_of(std::vector<value> items);
  /// A map of these entries. Of duplicate keys, the last one wins.
  static value map_of(std::vector<std::pair<value, value>> entries);

  /// True only for nil; not for false, 0 or an empty list.
  [[nodiscard]] bool is_nil() const { return held_.index() == 0; }
  /// The content if it is a `T`, one of the types of `data`; otherwise null.
  template <class T>
  [[nodiscard]] const T* as() const {
    if constexpr (std::is_trivially_copyable_v<T>) {
      return std::get_if<T>(&held_);
    } else {
      const auto* content = std::get_if<shared<T>>(&held_);
      return content == nullptr ? nullptr : &**content;
    }
  }
  /// Like the const overload, but for writing: copies the content first if it is shared.
  template <class T>
  [[nodiscard]] T* as() {
    if constexpr (std::is_trivially_copyable_v<T>) {
      return std::get_if<T>(&held_);
    } else {
      auto* content = std::get_if<shared<T>>(&held_);
      return content == nullptr ? nullptr : &content->own();
    }
  }
  /// The items of a vector or list; null if it is something else.
  [[nodiscard]] const std::vector<value>* items() const {
    const auto* l = as<list>();
    return l == nullptr ? nullptr : &l->items;
  }
  /// The value under `key` of a map; null if there is none.
  [[nodiscard]] const value* find(const value& key) const;
  /// True for the keyword with this name.
  [[nodiscard]] bool is_word(std::string_view name) const {
    const auto* k = as<keyword>();
    return k != nullptr && k->name == name;
  }

  friend bool operator==(const value& a, const value& b);
  friend std::strong_ordering operator<=>(const value& a, const value& b);

 private:
  // The alternatives are in the same order as in `data`.
  std::variant<
      std::monostate,
      bool,
      std::int64_t,
      double,
      shared<std::string>,
      shared<keyword>,
      shared<symbol>,
      shared<list>,
      shared<dictionary>,
      shared<tagged>>
      held_;
};

/// Equal values have equal hashes.
[[nodiscard]] std::uint64_t hash_of(const value& v);
/// Returns the value as EDN text that can be parsed again. For error messages, use `brief`.
[[nodiscard]] std::string to_text(const value& v);

}  // namespace atomix::checker

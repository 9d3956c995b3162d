// SPDX-License-Identifier: Apache-2.0
/// \file Values in histories: what EDN can say, as one type that can be compared, hashed, printed.
#pragma once

#include "sim/checker/history/shared.hpp"

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace atomix::checker {

class value;

/// What stands after a colon in EDN: `:ok` has the name "ok".
struct keyword {
  std::string name;
  friend auto operator<=>(const keyword&, const keyword&) = default;
};

/// A word without a colon.
struct symbol {
  std::string name;
  friend auto operator<=>(const symbol&, const symbol&) = default;
};

/// Vectors and lists; they are equal if their elements are.
struct list {
  std::vector<value> items;
  friend bool operator==(const list& a, const list& b);
  friend std::strong_ordering operator<=>(const list& a, const list& b);
};

/// Sorted by key, each key once. A set has nothing as its values.
struct dictionary {
  std::vector<std::pair<value, value>> entries;
  bool is_set = false;
  friend bool operator==(const dictionary& a, const dictionary& b);
  friend std::strong_ordering operator<=>(const dictionary& a, const dictionary& b);
};

/// `#tag value`. Its one item is the value.
struct tagged {
  std::string tag;
  std::vector<value> items;
  friend bool operator==(const tagged& a, const tagged& b);
  friend std::strong_ordering operator<=>(const tagged& a, const tagged& b);
};

/// A regular type. The order is total: first by kind, then by content. Copies share what is long.
class value {
 public:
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
  value(bool b) : held_(b) {}
  value(std::int64_t n) : held_(n) {}
  value(int n) : held_(std::int64_t{n}) {}
  value(std::string text) : held_(shared{std::move(text)}) {}
  value(const char* text) : value(std::string{text}) {}
  value(data d);
  // NOLINTEND(google-explicit-constructor)
  value(const value&) = default;
  /// What was moved from is nil.
  value(value&& other) noexcept : held_(std::exchange(other.held_, {})) {}
  value& operator=(const value&) = default;
  value& operator=(value&& other) noexcept {
    held_ = std::exchange(other.held_, {});
    return *this;
  }
  ~value() = default;
  static value of(std::vector<value> items) { return data{list{std::move(items)}}; }
  static value word(std::string name) { return data{keyword{std::move(name)}}; }
  /// A set of these items, in whatever order and number they are given.
  static value set_of(std::vector<value> items);
  /// The last of equal keys counts.
  static value map_of(std::vector<std::pair<value, value>> entries);

  [[nodiscard]] bool is_nil() const { return held_.index() == 0; }
  template <class T>
  [[nodiscard]] const T* as() const {
    if constexpr (std::is_trivially_copyable_v<T>) {
      return std::get_if<T>(&held_);
    } else {
      const auto* content = std::get_if<shared<T>>(&held_);
      return content == nullptr ? nullptr : &**content;
    }
  }
  /// To be changed: costs a copy if others share it.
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
  // In the order of `data`.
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

[[nodiscard]] std::uint64_t hash_of(const value& v);
/// As EDN that the reader reads back. For messages there is `brief`.
[[nodiscard]] std::string to_text(const value& v);

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Passes a state to a walk in slices of bounded size. Equal states are cut at equal places,
/// so replicas can compare a large state a little at a time.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/state/state.hpp"

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::resources {

/// One step of a path from a value to one of its parts.
struct state_step {
  /// These numbers are stored in the log: only append.
  enum class kind : std::uint8_t { field, element, number_key, text_key, other_key };
  kind to = kind::field;
  std::uint64_t place = 0;  ///< of a field or an element, from 0
  std::string key = {};     ///< as `saved` writes it
  auto state() { return std::tie(to, place, key); }
};
/// A path into a state, outermost step first. Empty: the beginning.
using state_position = std::vector<state_step>;

class state_slice final : public state_walk {
 public:
  /// Passes the state from position `from` onwards to `sink`: about `budget` bytes, and at least
  /// one value. Any position is safe, also one of another state.
  state_slice(state_walk& sink, state_position from, std::size_t budget)
      : sink_(sink), from_(std::move(from)), budget_(budget) {}

  void number(std::uint64_t value) override {
    spent_ += value_cost;
    sink_.number(value);
  }
  void bytes(std::string_view value) override {
    spent_ += value_cost + value.size();
    sink_.bytes(value);
  }
  [[nodiscard]] std::size_t spent() const { return spent_; }
  /// Where the next slice begins. Empty: the state has ended.
  [[nodiscard]] const state_position& next() const { return next_; }

  // The following functions are for `walk_slice`.
  /// Returns the next step on the path to the start of the slice, or null once the start is
  /// reached.
  [[nodiscard]] const state_step* descend() {
    return is_descending() ? &from_[descended_++] : nullptr;
  }
  [[nodiscard]] bool is_descending() const { return descended_ < from_.size(); }
  void end_descent() { descended_ = from_.size(); }
  [[nodiscard]] bool is_full() const { return spent_ > 0 && spent_ >= budget_; }
  /// Records one step of the position at which the slice ends, innermost step first. Returns false.
  bool stop_at(state_step step) {
    next_.insert(next_.begin(), std::move(step));
    return false;
  }

 private:
  // The cost of reaching a value, in bytes that take as long to hash. All programs must agree on
  // it.
  static constexpr std::size_t value_cost = 32;

  state_walk& sink_;
  state_position from_;
  std::size_t descended_ = 0;
  std::size_t budget_;
  std::size_t spent_ = 0;
  state_position next_;
};

/// Passes the part of `value` that is in the slice. Returns false if the slice ends inside `value`.
template <class T>
bool walk_slice(const T& value, state_slice& slice);

namespace detail {

/// A sorted container with unique keys.
template <class T>
concept keyed = (freezes<T> && mapping<T>) || requires { typename T::insert_return_type; };

template <class... Fields>
bool slice_fields(const std::tuple<Fields...>& all, state_slice& slice) {
  const state_step* const from = slice.descend();
  const std::uint64_t first = from == nullptr ? 0 : from->place;
  std::uint64_t place = 0;
  [[maybe_unused]] const auto one = [&]<class Field>(const Field& field) {
    const std::uint64_t at = place++;
    // A program that does not know the field must cut at the same place.
    if constexpr (is_added<Field>) {
      if (slice.version() < Field::version) return true;
    }
    if (at < first || is_not_compared<Field>) return true;
    if (slice.is_full() || !walk_slice(field, slice))
      return slice.stop_at({state_step::kind::field, at});
    return true;
  };
  return std::apply([&](const auto&... field) { return (one(field) && ...); }, all);
}

template <class T>
bool slice_elements(const T& all, state_slice& slice) {
  const state_step* const from = slice.descend();
  if (from == nullptr) slice.number(all.size());
  std::uint64_t place = from == nullptr ? 0 : from->place;
  if (place >= all.size()) return true;
  for (auto i = std::next(all.begin(), static_cast<std::ptrdiff_t>(place)); i != all.end(); ++i) {
    const typename T::value_type& item = *i;
    if (slice.is_full() || !walk_slice(item, slice))
      return slice.stop_at({state_step::kind::element, place});
    ++place;
  }
  return true;
}

template <class Key>
bool stop_at_key(const Key& key, state_slice& slice) {
  using kind = state_step::kind;
  kind to = std::same_as<Key, std::string> ? kind::text_key : kind::other_key;
  if (plain_number<Key> || strong_number<Key>) to = kind::number_key;
  return slice.stop_at({to, 0, saved(key, slice.version())});
}

template <class T>
bool slice_entries(const T& all, state_slice& slice) {
  auto i = all.begin();
  if (const state_step* const from = slice.descend()) {
    typename T::key_type key{};
    i = load_from(from->key, key, slice.version()) ? all.lower_bound(key) : all.end();
  } else {
    slice.number(all.size());
  }
  for (; i != all.end(); ++i) {
    if constexpr (mapping<T>) {
      if (slice.is_full()) return stop_at_key(i->first, slice);
      if (!slice.is_descending()) walk_state(i->first, slice);
      if (!walk_slice(i->second, slice)) return stop_at_key(i->first, slice);
    } else {
      if (slice.is_full()) return stop_at_key(*i, slice);
      walk_state(*i, slice);
    }
  }
  return true;
}

template <class T>
bool slice_parts(const T& value, state_slice& slice) {
  if constexpr (describes_state<T>) {
    return slice_fields(const_cast<T&>(value).state(), slice);  // NOLINT(*-const-cast): only read
  } else if constexpr (is_tuple<T>) {
    return slice_fields(value, slice);
  } else if constexpr (is_added<T>) {
    return slice_fields(value.all, slice);
  } else if constexpr (is_optional<T>) {
    if (!slice.is_descending()) slice.number(value.has_value() ? 1 : 0);
    return !value.has_value() || walk_slice(*value, slice);
  } else if constexpr (keyed<T>) {
    return slice_entries(value, slice);
  } else if constexpr (is_variant<T>) {
    if (value.valueless_by_exception()) return slice_parts(T{}, slice);
    if (!slice.is_descending()) slice.number(value.index());
    return std::visit([&slice](const auto& held) { return walk_slice(held, slice); }, value);
  } else if constexpr (is_array<T> || (container<T> && !std::same_as<T, std::string>)) {
    return slice_elements(value, slice);
  } else {
    walk_state(value, slice);
    return true;
  }
}

}  // namespace detail

template <class T>
bool walk_slice(const T& value, state_slice& slice) {
  const bool is_complete = detail::slice_parts(value, slice);
  slice.end_descent();  // the position may lead into a part that is gone
  return is_complete;
}

}  // namespace atomix::resources

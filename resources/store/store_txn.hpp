// SPDX-License-Identifier: Apache-2.0
/// \file Transactions of a store: conditions, and the steps of two branches.
#pragma once

#include "resources/store/store_entry.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace atomix {

/// A condition of a transaction. `stored_key` makes one.
struct store_condition {
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wshadow"  // GCC 16 compares `version` with `atomix::version`
  /// What is compared.
  enum class field : std::uint8_t {
    version,   ///< see `store_entry`
    created,   ///< see `store_entry`
    modified,  ///< see `store_entry`
    value,     ///< its bytes
    lease,     ///< see `store_entry`
  };
#pragma GCC diagnostic pop
  /// How the field must relate to the operand.
  enum class relation : std::uint8_t {
    equal,      ///< `==`
    greater,    ///< `>`
    less,       ///< `<`
    not_equal,  ///< `!=`
  };

  key_range keys;           ///< the condition must hold for all existing keys in this range
  field what;               ///< the field of each entry to compare
  relation how;             ///< compares the value with `bytes`, and other fields with `number`
  std::int64_t number = 0;  ///< the operand for numeric fields
  std::string bytes = {};   ///< the operand for the value
};

/// Makes conditions on a key, or on all keys of a range: `stored_key("a").version() == 2`. If no
/// key exists, all numbers are 0, and every comparison of the value is false, even `!=`.
class stored_key {
 public:
  /// One field of the entries. Comparing it gives a condition.
  template <store_condition::field What>
  struct part {
    key_range keys;  ///< of the entries

    /// The condition that the field equals `operand`.
    template <class T>
    store_condition operator==(const T& operand) const {
      return compare(store_condition::relation::equal, operand);
    }
    /// The condition that the field differs from `operand`.
    template <class T>
    store_condition operator!=(const T& operand) const {
      return compare(store_condition::relation::not_equal, operand);
    }
    /// The condition that the field is less than `operand`.
    template <class T>
    store_condition operator<(const T& operand) const {
      return order(store_condition::relation::less, operand);
    }
    /// The condition that the field is greater than `operand`.
    template <class T>
    store_condition operator>(const T& operand) const {
      return order(store_condition::relation::greater, operand);
    }

   private:
    template <class T>
    [[nodiscard]] store_condition order(store_condition::relation how, const T& operand) const {
      static_assert(
          What != store_condition::field::value || !std::is_arithmetic_v<T>,
          "Values are ordered as bytes, so 10 would be less than 9. Use update(), or compare "
          "modified().");
      return compare(how, operand);
    }
    template <class T>
    [[nodiscard]] store_condition compare(store_condition::relation how, const T& operand) const {
      if constexpr (What != store_condition::field::value) {
        return {keys, What, how, static_cast<std::int64_t>(operand)};
      } else if constexpr (std::is_convertible_v<T, std::string_view>) {
        return {keys, What, how, 0, std::string{operand}};
      } else {
        return {keys, What, how, 0, codec<T>::encode(operand)};
      }
    }
  };

  /// For a key, or a range.
  explicit stored_key(key_range keys) : keys_(std::move(keys)) {}

  /// The encoded value.
  [[nodiscard]] part<store_condition::field::value> value() const { return {keys_}; }
  /// The number of puts since the key was created.
  [[nodiscard]] part<store_condition::field::version> version() const { return {keys_}; }
  /// The revision that created the key.
  [[nodiscard]] part<store_condition::field::created> created() const { return {keys_}; }
  /// The revision of its last put.
  [[nodiscard]] part<store_condition::field::modified> modified() const { return {keys_}; }
  /// The id of its lease.
  [[nodiscard]] part<store_condition::field::lease> lease() const { return {keys_}; }
  /// The condition that the key, or some key of the range, exists.
  [[nodiscard]] store_condition exists() const { return version() > 0; }
  /// The condition that no key of the range exists.
  [[nodiscard]] store_condition is_absent() const { return version() == 0; }

 private:
  key_range keys_;
};

/// What a transaction has done.
template <class V = std::string>
struct txn_result {
  bool succeeded = false;       ///< all conditions held, so `then` ran; else `otherwise`
  store_revision revision = 0;  ///< the store's revision afterwards
  std::uint64_t removed = 0;    ///< the number of keys that all steps removed
  std::vector<std::vector<store_entry<V>>> reads = {};  ///< one for each `get` that ran
};

namespace detail {

struct txn_step {
  enum class kind : std::uint8_t { get, put, remove };
  kind what;
  key_range keys;
  std::string value = {};
  lease_id lease = 0;
};
struct txn_request {
  std::vector<store_condition> conditions;
  std::vector<txn_step> then;
  std::vector<txn_step> otherwise;
};

}  // namespace detail

template <class V>
class store;

/// A transaction that is being built. Nothing is sent before `commit`. Each list has at most 128
/// items, and one branch must not put a key twice, or put and remove it.
template <class V = std::string>
class store_txn {
 public:
  /// Adds a condition. All must hold, in the state before the transaction.
  store_txn& when(store_condition condition) {
    request_.conditions.push_back(std::move(condition));
    return *this;
  }
  /// The steps that follow run if all conditions hold. This is the default.
  store_txn& then() {
    is_otherwise_ = false;
    return *this;
  }
  /// The steps that follow run if a condition does not hold.
  store_txn& otherwise() {
    is_otherwise_ = true;
    return *this;
  }
  /// A step, as `store::put`.
  store_txn& put(const std::string& key, const V& value, lease_id lease = 0) {
    return add({detail::txn_step::kind::put, key, codec<V>::encode(value), lease});
  }
  /// A step, as `store::remove`.
  store_txn& remove(const key_range& keys) { return add({detail::txn_step::kind::remove, keys}); }
  /// A step that reads. It sees the steps before it.
  store_txn& get(const key_range& keys) { return add({detail::txn_step::kind::get, keys}); }

  /// Runs the transaction atomically. All its changes have one revision.
  /// Errors: those of its steps; then none has taken effect.
  [[nodiscard]] future<txn_result<V>> commit() const {
    return resources::decoded<txn_result<V>>(send_(request_), decode);
  }

 private:
  friend class store<V>;
  using sender = std::function<future<txn_result<>>(const detail::txn_request&)>;

  explicit store_txn(sender send) : send_(std::move(send)) {}
  store_txn& add(detail::txn_step step) {
    (is_otherwise_ ? request_.otherwise : request_.then).push_back(std::move(step));
    return *this;
  }
  static absl::StatusOr<txn_result<V>> decode(const txn_result<>& raw) {
    txn_result<V> result{raw.succeeded, raw.revision, raw.removed};
    for (const auto& read : raw.reads) {
      auto entries = resources::decode_all<store_entry<V>>(read, detail::typed_entry<V>);
      if (!entries.ok()) return unknown_outcome(entries.status());
      result.reads.push_back(*std::move(entries));
    }
    return result;
  }

  sender send_;
  detail::txn_request request_;
  bool is_otherwise_ = false;
};

}  // namespace atomix

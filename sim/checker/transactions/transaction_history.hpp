// SPDX-License-Identifier: Apache-2.0
/// \file Transactions on lists or registers, with numbers in place of keys and values. The reads of
/// a list share one copy of it, so memory grows with the steps, and not with the size of the text.
#pragma once

#include "sim/checker/history/history.hpp"

#include <absl/container/flat_hash_map.h>
#include <absl/status/status.h>

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace atomix::checker {

// Positions in the vectors of `transaction_history`.
using txn_number = std::uint32_t;
using key_number = std::uint32_t;
using version_number = std::uint32_t;
using list_number = std::uint32_t;
inline constexpr std::uint32_t no_number = ~0U;

enum class data_kind : std::uint8_t { lists, registers };

/// A value of a register, or an element of a list. An element stands for the list that ends in it.
struct key_version {
  value content;
  key_number key = 0;
  txn_number writer = no_number;      ///< none: it is the initial version, or nobody wrote it
  version_number before = no_number;  ///< its writer's previous write of the key
  bool is_final = true;               ///< its writer did not write the key again
};

struct txn_key {
  value object;  ///< which of several independent databases; nil if there is one
  value name;
  version_number initial = 0;
  list_number longest = no_number;  ///< the longest list that was read
  list_number latest = no_number;   ///< the last other list that a read disagreed with it on
};

/// The longest of some reads of one key, all of which are its prefixes.
struct observed_list {
  std::vector<version_number> elements;
  txn_number reader = 0;  ///< has read all of it
};

struct txn_step {
  bool is_read = false;
  version_number version = 0;    ///< what was written, or read; of a list, its last element
  list_number list = no_number;  ///< a read of a list saw the first `length` elements of this one
  std::uint32_t length = 0;
};

struct transaction {
  certainty known = certainty::unknown;
  bool has_call = true;
  std::uint32_t session = no_number;  ///< a process in one database; none: not recorded
  std::uint32_t first_step = 0;
  std::uint32_t step_count = 0;  ///< only writes, unless it committed
  std::size_t call = 0;          ///< this and the following are as in `operation`
  std::size_t ret = operation::never;
  std::size_t call_line = 0;
  std::size_t return_line = 0;
  std::int64_t call_time_ns = operation::no_time;
  std::int64_t return_time_ns = operation::no_time;

  [[nodiscard]] bool has_committed() const { return known == certainty::ok; }
  /// A transaction may be known to have committed although it never returned.
  [[nodiscard]] bool has_returned() const { return has_committed() && ret != operation::never; }
  [[nodiscard]] bool has_real_time() const { return has_call && has_returned(); }
};

class transaction_history {
 public:
  /// Each register holds `initial` at first. Lists begin empty.
  explicit transaction_history(data_kind kind, value initial = {})
      : kind_(kind), initial_(std::move(initial)) {}

  /// Adds an operation whose values are steps such as `[[:r 1 nil] [:append 1 5]]`. Its number is
  /// its place in the order of the calls; operations may come in any order.
  /// Errors: invalid_argument – a step is malformed, or writes a value a second time.
  [[nodiscard]] absl::Status add(std::size_t number, const operation& op);
  /// Frees what only `add` needs. Without `keeps_lines`, transactions are named by their times.
  void finish(bool keeps_lines);

  [[nodiscard]] data_kind kind() const { return kind_; }
  [[nodiscard]] const std::vector<transaction>& transactions() const { return transactions_; }
  [[nodiscard]] const std::vector<txn_key>& keys() const { return keys_; }
  [[nodiscard]] const std::vector<key_version>& versions() const { return versions_; }
  [[nodiscard]] const std::vector<observed_list>& lists() const { return lists_; }
  [[nodiscard]] const std::vector<value>& processes() const { return processes_; }  ///< by session

  [[nodiscard]] std::span<const txn_step> steps_of(txn_number t) const {
    return std::span{steps_}.subspan(transactions_[t].first_step, transactions_[t].step_count);
  }
  [[nodiscard]] key_number key_of(const txn_step& step) const {
    return versions_[step.version].key;
  }
  [[nodiscard]] bool is_initial(version_number v) const {
    return keys_[versions_[v].key].initial == v;
  }
  /// The list that a step has read; empty for all other steps.
  [[nodiscard]] std::span<const version_number> elements_of(const txn_step& read) const {
    if (read.length == 0) return {};
    return std::span{lists_[read.list].elements}.first(read.length);
  }

 private:
  struct pair_hash {
    std::size_t operator()(const std::pair<value, value>& both) const;
  };
  using numbering = absl::flat_hash_map<std::pair<value, value>, std::uint32_t, pair_hash>;

  [[nodiscard]] key_number key_named(const value& object, const value& name);
  [[nodiscard]] version_number version_of(key_number key, const value& content);
  [[nodiscard]] absl::Status add_write(txn_number t, key_number key, const value& content);
  [[nodiscard]] absl::Status add_read(txn_number t, key_number key, const value& content);
  [[nodiscard]] list_number list_for(key_number key, const std::vector<value>& read);

  data_kind kind_;
  value initial_;
  std::vector<transaction> transactions_;
  std::vector<txn_step> steps_;
  std::vector<txn_key> keys_;
  std::vector<key_version> versions_;
  std::vector<observed_list> lists_;
  std::vector<value> processes_;
  numbering key_numbers_;                    // by object and name
  numbering version_numbers_;                // by key and content
  numbering sessions_;                       // by object and process
  std::vector<version_number> last_writes_;  // by key
};

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file The calls of clients and their results, in order: the input of the checker.
#pragma once

#include "actors/history/value.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

/// What the client knows about its call at the end.
enum class certainty : std::uint8_t {
  ok,       ///< it happened, with this result
  failed,   ///< it did not happen (but see `history::failed_cas_observes`)
  unknown,  ///< it may have happened, or may yet, or never will: timed out, crashed
};

/// One call. Its order is given by the positions `call` and `ret`; the times are only for display.
struct operation {
  /// The value of `ret` for a call that did not return.
  static constexpr std::size_t never = std::numeric_limits<std::size_t>::max();
  /// Stands for a time that was not recorded.
  static constexpr std::int64_t no_time = std::numeric_limits<std::int64_t>::min();

  value process;             ///< a number or a word; each process makes one call at a time
  std::string f;             ///< what was asked: "read", "write", ...
  std::optional<value> key;  ///< which of many independent objects, if there are many
  value argument;            ///< of the call; nil if it has none
  value result;              ///< what the client was told, if `known` is ok
  certainty known = certainty::unknown;   ///< whether the call took effect
  std::size_t call = 0;                   ///< position of the call among all calls and returns
  std::size_t ret = never;                ///< position of the return; `never` if `known` is unknown
  std::int64_t call_time_ns = no_time;    ///< when the call began
  std::int64_t return_time_ns = no_time;  ///< when it returned
  std::size_t call_line = 0;    ///< its line in the source text; 0: it has none of its own
  std::size_t return_line = 0;  ///< the line of the return in the file; see `call_line`
  std::uint64_t index = 0;      ///< place in the replicated log, if the client was told; else 0
  std::string model;            ///< the model that should check this operation; empty: not stated
  bool has_call = true;         ///< false: only the return of this transaction was recorded

  /// Compares all fields, also times and lines.
  bool operator==(const operation&) const = default;
};

/// What the result nil of a read means.
enum class nil_result : std::uint8_t {
  observed,    ///< the object held nil, or nothing
  unobserved,  ///< the client did not record what it saw; the read matches any state
};

/// An event of Jepsen's nemesis, which injects faults. Only pictures use it.
struct fault_event {
  std::string f;                              ///< such as "start-partition"
  value content;                              ///< often the hosts that it hits
  std::size_t position = 0;                   ///< of the next call or return
  std::int64_t time_ns = operation::no_time;  ///< when it happened
};

/// The calls of all clients in one run, and how to read their results.
struct history {
  std::string source;                     ///< where it is from, for messages
  std::vector<operation> operations;      ///< sorted by `call`
  nil_result nil = nil_result::observed;  ///< what a read of nil means here
  /// True: a failed compare-and-set saw a value other than the expected one. False: failed
  /// operations carry no information.
  bool failed_cas_observes = false;
  /// What objects hold at first, where a file says so with `:init`: by key, or under nil for all.
  std::map<value, value> initial_values = {};
  std::vector<fault_event> faults = {};  ///< in the order of the text

  /// Requires: `op` is one of `operations`.
  [[nodiscard]] std::size_t number_of(const operation& op) const {
    return static_cast<std::size_t>(&op - operations.data());
  }
};

/// Builds a history from events in the order in which they happened.
class recorder {
 public:
  /// Returns the number of the operation, for `end`.
  std::size_t begin(operation op);
  /// Records the return of an operation.
  /// Requires: `known` is ok or failed. Calls that never return stay open.
  operation& end(std::size_t number, certainty known, value result);
  /// The position that the next call or return gets.
  [[nodiscard]] std::size_t position() const { return position_; }
  /// The history so far. Open calls have an unknown outcome.
  [[nodiscard]] history& present() { return history_; }
  /// Moves the history out. Do not record afterwards.
  [[nodiscard]] history take() { return std::move(history_); }

 private:
  history history_;
  std::size_t position_ = 0;
};

/// Describes an operation: "read by process 2 that returned 1 (12.901 s to 12.950 s)".
[[nodiscard]] std::string describe(const operation& op);
/// The operation alone, as short as can be: `read -> 1`, `cas [1 2]`.
[[nodiscard]] std::string short_text(const operation& op);
/// When the call was: "12.901 s"; "line 17" if no time was noted; "event 17" if nothing was.
[[nodiscard]] std::string called_at(const operation& op);

}  // namespace atomix::checker

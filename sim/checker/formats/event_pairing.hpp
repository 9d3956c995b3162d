// SPDX-License-Identifier: Apache-2.0
/// \file Turns a sequence of calls and returns by processes into operations. For the readers.
#pragma once

#include "sim/checker/formats/line_order.hpp"
#include "sim/checker/formats/read_history.hpp"

#include <absl/status/status.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace atomix::checker {

enum class event_kind : std::uint8_t { invoke, ok, fail, info };

/// Returns the kind that has this name, such as "invoke".
[[nodiscard]] std::optional<event_kind> kind_of(std::string_view word);

struct event {
  event_kind kind = event_kind::invoke;
  value process;
  std::string f;
  std::optional<value> key;
  value content;
  std::int64_t time_ns = operation::no_time;
  std::uint64_t index = 0;            ///< in the replicated log
  std::optional<long double> time;    ///< as it is written, also with a fraction
  std::optional<long double> number;  ///< its `:index` in the history
  std::string model;
  std::optional<value> initial;  ///< the initial value of the object with this key, or of all
  std::size_t line = 0;
  bool with_reason = false;  ///< the call failed, and the event says why
};

/// Keeps only the open calls. Each operation goes to the sink when it ends.
class event_pairing {
 public:
  /// With `takes_lone_returns`, a return needs no call.
  event_pairing(operation_sink sink, bool takes_lone_returns)
      : sink_(std::move(sink)), takes_lone_returns_(takes_lone_returns) {}

  /// Errors: a return without a call, a call by a process that is still busy, a return for another
  ///         operation; those of the sink.
  [[nodiscard]] absl::Status add(event e);
  void add_fault(event e);
  void add_omission(omission found) { notes_.omissions.push_back(std::move(found)); }
  /// Returns the open call of a process; null if it has none.
  [[nodiscard]] const operation* call_of(const value& process) const;
  /// Reports how many bytes of the text have been parsed.
  void note_progress(std::size_t read) { read_ = read; }
  /// Passes on the calls that never returned. Errors: those of the sink.
  [[nodiscard]] absl::StatusOr<history_notes> finish();

 private:
  struct open_call {
    std::size_t number;
    operation op;
  };

  [[nodiscard]] open_call begin(event& e);
  [[nodiscard]] absl::Status end(event& e, open_call call);

  operation_sink sink_;
  bool takes_lone_returns_;
  history_notes notes_;
  std::size_t read_ = 0;
  std::size_t calls_ = 0;
  std::size_t position_ = 0;         // counts calls and returns together
  std::size_t line_ = 0;             // of the last event
  std::map<value, open_call> open_;  // by process
  line_order times_;
  line_order numbers_;
};

/// Moves the key out of the event's value, if that is tagged as a tuple, or is any pair and
/// `forced` is set.
void take_key(event& e, bool forced);

}  // namespace atomix::checker

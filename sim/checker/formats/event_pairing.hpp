// SPDX-License-Identifier: Apache-2.0
/// \file Turns a sequence of calls and returns by processes into operations. For the readers.
#pragma once

#include "sim/checker/history/history.hpp"

#include <absl/status/status.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace atomix::checker {

enum class event_kind : std::uint8_t { invoke, ok, fail, info };

struct event {
  event_kind kind = event_kind::invoke;
  value process;
  std::string f;
  std::optional<value> key;
  value content;
  std::int64_t time_ns = operation::no_time;
  std::uint64_t index = 0;
  std::string model;
  std::optional<value> initial;  ///< the initial value of the object with this key
  std::size_t line = 0;
  bool with_reason = false;  ///< the call failed, and the event says why
};

class event_pairing {
 public:
  /// Errors: a return without a call, a call by a process that is still busy, or a return for
  ///         another operation.
  [[nodiscard]] absl::Status add(event e);
  /// Reports that `read` of the text's `whole` bytes have been parsed, so that memory can be
  /// reserved.
  void note_progress(std::size_t read, std::size_t whole);
  /// Returns the history. Line numbers are dropped if several events share a line, because they
  /// would be ambiguous.
  [[nodiscard]] history take();

 private:
  [[nodiscard]] absl::Status finish(event e, std::size_t number);

  recorder recorder_;
  std::size_t line_ = 0;  // of the last event
  bool lines_tell_ = true;
  std::map<value, std::size_t> open_;  // the open operation of each process
};

/// Moves the key out of the event's value, if that is tagged as a tuple, or is any pair and
/// `forced` is set.
void take_key(event& e, bool forced);

}  // namespace atomix::checker

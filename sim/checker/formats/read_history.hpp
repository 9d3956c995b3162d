// SPDX-License-Identifier: Apache-2.0
/// \file Reads histories from text, in the formats that Jepsen's tools write.
#pragma once

#include "sim/checker/formats/text_stream.hpp"
#include "sim/checker/history/history.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::checker {

enum class history_format : std::uint8_t {
  detect,
  edn,          ///< maps with :process, :type, :f, :value: in a vector, or one after another
  json,         ///< the same with names for keywords: {"process": 0, "type": "invoke", ...}
  flat,         ///< JSON, one object an operation: {"p": 0, "f": "read", "call": 0, "ret": 1, ...}
  console_log,  ///< lines of a log that contain `4  :invoke  :write  3`
};

/// A part of a text that the history does not reflect, so that no verdict covers it.
struct omission {
  enum class kind : std::uint8_t {
    stray_lines,  ///< lines of a console log that look like events, but are none
    times,        ///< a `:time` that contradicts the order of the lines
    indexes,      ///< the same for `:index`
  };
  kind what = kind::stray_lines;
  std::string sentence;  ///< with the place, the cause and the remedy
};

struct read_options {
  history_format format = history_format::detect;
  /// Values are pairs of a key and a value, and the key names the object.
  bool independent = false;
  /// This and the next override the default rules of the format: see `dialects.hpp`.
  std::optional<nil_result> nil;
  /// A compare-and-set that failed without a reason saw another value than the one it expected.
  std::optional<bool> failed_cas_observes = std::nullopt;
  /// Takes what Elle takes: events need no `:f` and no `:process`, and a return needs no call.
  bool has_transactions = false;
  /// Gets each kind of omission once. Without it, an omission is an error.
  std::function<void(const omission&)> on_omission = {};
};

/// Gets an operation with its number in the order of the calls, and how many bytes of the text have
/// been read. An error ends the reading.
using operation_sink = std::function<absl::Status(std::size_t, operation, std::size_t)>;

/// What a text says beside its operations.
struct history_notes {
  history_format format = history_format::edn;
  bool is_strict = false;               ///< an event has `:strict true`
  bool has_line_for_each_event = true;  ///< otherwise the numbers of lines are ambiguous
  std::map<value, value> initial_values = {};
  std::vector<fault_event> faults = {};
  std::vector<omission> omissions = {};
};

/// `source` names the text in messages. See `dialects.hpp` for how events are interpreted. UTF-16
/// with a byte order mark is accepted too.
/// Errors: invalid_argument with source, line, cause and remedy.
[[nodiscard]] absl::StatusOr<history> read_history(
    std::string_view text, const std::string& source, const read_options& options = {});
[[nodiscard]] absl::StatusOr<history> read_history(
    text_stream& text, const std::string& source, const read_options& options);

/// Passes each operation to `sink` when it ends, as it is written. Unless the format is `flat`,
/// only the open calls stay in memory. Errors: as `read_history`.
[[nodiscard]] absl::StatusOr<history_notes> read_operations(
    text_stream& text,
    const std::string& source,
    const read_options& options,
    const operation_sink& sink);

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Collects what runtimes print when a program fails: panics, exceptions, and the reports of
/// sanitizers.
#pragma once

#include "sim/world/engine/time.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

/// `java` is also the format of Node.js.
enum class report_kind : std::uint8_t { go, rust, python, java, sanitizer };

struct printed_report {
  report_kind kind = report_kind::go;
  std::vector<std::string> lines;        ///< never empty
  std::vector<std::string> before = {};  ///< the last few lines before it
  std::string stack = {};                ///< of the thread that printed a panic of Rust
  sim::sim_time at = 0;                  ///< of its last line
  std::size_t lines_after = 0;

  /// Returns its lines and those before it, indented. It begins with a line break.
  [[nodiscard]] std::string text() const;
};

/// Reads the output of one start of a command.
class report_reader {
 public:
  /// Returns the report that the line begins, or null. Colours do not matter.
  printed_report* add(const std::string& line, sim::sim_time now);

  /// Returns the report of a sanitizer that is complete.
  [[nodiscard]] std::optional<printed_report> take_sanitizer_report();
  /// Returns the panic after which a process exits with this code. A program may also catch one.
  [[nodiscard]] std::optional<printed_report> take_panic(int exit_code);
  /// Returns the panic or exception that the program has just printed, or null.
  [[nodiscard]] const printed_report* last_report(sim::sim_time now) const;
  /// Returns the last lines that were printed since then, oldest first.
  [[nodiscard]] std::vector<std::string> lines_since(sim::sim_time since) const;

 private:
  [[nodiscard]] std::optional<report_kind> kind_begun_by(const std::string& line) const;
  printed_report* begin(report_kind kind, const std::string& line, sim::sim_time now);

  std::deque<std::pair<sim::sim_time, std::string>> recent_;
  std::map<report_kind, printed_report> reports_;  // the last of each kind
  std::optional<report_kind> open_;                // the next line may belong to this one
};

}  // namespace atomix::guest

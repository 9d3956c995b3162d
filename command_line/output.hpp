// SPDX-License-Identifier: Apache-2.0
/// \file What commands print: for people (columns) or for programs (JSON).
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace atomix {

enum class output_format : std::uint8_t {
  table,
  json,
  lines,  ///< as `table`, but lists have no header and a tab between their columns
};

/// Exit codes that all commands share; docs/use/command_line.md has them all. Where 1 is the answer
/// "no", a call that failed ends with `exit_no_answer`.
enum exit_code : int {
  exit_ok = 0,
  exit_no = 1,
  exit_failed = 1,
  exit_usage = 2,
  exit_no_answer = 3,
  exit_lock_lost = 75
};

/// One named value. The first alternative of the variant means null.
struct field {
  using datum =
      std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string>;
  std::string key;
  datum value;
};
using record = std::vector<field>;

/// Returns `text` as a datum, or null if it is empty.
[[nodiscard]] field::datum unless_empty(const std::string& text);
[[nodiscard]] std::vector<std::string> keys_of(const record& line);

/// Returns the datum as text; "-" for null.
[[nodiscard]] std::string to_text(const field::datum& value);

/// These return a JSON object, and an array of objects, on one line.
[[nodiscard]] std::string json_text(const record& line);
[[nodiscard]] std::string json_text(const std::vector<record>& lines);
/// Returns the lines of a table with aligned columns and a header. Control characters are written
/// as \x0a.
[[nodiscard]] std::vector<std::string> table_lines(
    const std::vector<std::string>& keys, const std::vector<record>& lines);

/// Prints one line: the data separated by two spaces, or a JSON object. Flushed, thread-safe. A
/// text that is not UTF-8 loses bytes in JSON: `KEY_base64` then has all of them. Control
/// characters are written as \x0a, except in a single datum and in the format `lines`.
void print_record(output_format format, const record& line);
/// Prints records as aligned columns under a header, or a JSON array.
/// Requires: equal keys in all `lines`; `keys` names them (needed if there are no lines).
void print_table(
    output_format format, const std::vector<std::string>& keys, const std::vector<record>& lines);

/// Returns a descriptor that becomes readable when standard output loses its reader, as after
/// `| head -1`; -1 if standard output is not a pipe.
[[nodiscard]] int reader_gone_fd();
[[nodiscard]] bool is_reader_gone();
/// Whether a write to standard output has failed although it still has a reader, as on a full disk.
[[nodiscard]] bool has_output_failed();
/// Returns `code`. If the output has failed, says so on standard error and returns `failed`.
[[nodiscard]] int check_output(int code, int failed = exit_failed);

/// Prints the error on standard error, and returns `exit_failed`.
int fail(const std::string& sentence);
/// Prints why an argument is wrong, and returns `exit_usage`.
int refuse_usage(const std::string& sentence);
/// Prints a remark on standard error, on one line: control characters are written as \x0a.
void say(const std::string& sentence);
/// Like `say`, for a text of this program that has several lines.
void say_lines(const std::string& text);

}  // namespace atomix

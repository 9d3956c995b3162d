// SPDX-License-Identifier: Apache-2.0
/// \file What commands print: for people (columns) or for programs (JSON).
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace atomix::tools {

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

/// One named datum; the first alternative is "there is none" (null).
struct field {
  using datum =
      std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string>;
  std::string key;
  datum value;
};
using record = std::vector<field>;

/// The text; none if it is empty.
[[nodiscard]] field::datum unless_empty(const std::string& text);
[[nodiscard]] std::vector<std::string> keys_of(const record& line);

/// The datum as people read it; "-" if there is none.
[[nodiscard]] std::string to_text(const field::datum& value);

/// An object, and an array of objects, on one line each.
[[nodiscard]] std::string json_text(const record& line);
[[nodiscard]] std::string json_text(const std::vector<record>& lines);
/// Aligned columns under a header, line by line. Control characters are written as \x0a.
[[nodiscard]] std::vector<std::string> table_lines(
    const std::vector<std::string>& keys, const std::vector<record>& lines);

/// One line: the data separated by two spaces, or a JSON object. Flushed, thread-safe. A text that
/// is not UTF-8 loses bytes in JSON: `KEY_base64` then has all of them. Control characters
/// are written as \x0a, except in a single datum and in the format `lines`.
void print_record(output_format format, const record& line);
/// Records with equal keys: aligned columns under a header, or a JSON array.
/// Requires: equal keys in all `lines`; `keys` names them (needed if there are no lines).
void print_table(
    output_format format, const std::vector<std::string>& keys, const std::vector<record>& lines);

/// Readable once nobody reads standard output any more, as after `| head -1`; -1 if it is no pipe.
[[nodiscard]] int reader_gone_fd();
[[nodiscard]] bool is_reader_gone();
/// Standard output did not take all that was printed, though it still has a reader: a full disk.
[[nodiscard]] bool has_output_failed();
/// `code`; or `failed`, with a word on standard error, if the output has failed.
[[nodiscard]] int check_output(int code, int failed = exit_failed);

/// Says on standard error what went wrong; returns `exit_failed`.
int fail(const absl::Status& why);
int fail(const std::string& sentence);
/// Says why an argument is wrong; returns `exit_usage`.
int refuse_usage(const std::string& sentence);
/// A remark on standard error, on one line: control characters are written as \x0a.
void say(const std::string& sentence);
/// The same for a text of this program that has several lines.
void say_lines(const std::string& text);

}  // namespace atomix::tools

// SPDX-License-Identifier: Apache-2.0
/// \file Reads EDN (extensible data notation): values one after another from a text.
#pragma once

#include "actors/history/value.hpp"
#include "sim/checker/formats/edn_scanner.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::checker {

/// The maximum nesting of values, in which `#_`, tags and metadata count as levels. It bounds the
/// stack of code that walks a value.
inline constexpr unsigned nesting_max = 200;

/// Reads values from a text that it does not own. Commas are white space, `;` starts a comment,
/// `#_` hides the next value; ratios and exact decimals become floating-point numbers, characters
/// become texts, metadata is dropped. Numbers that do not fit are kept as symbols.
///
/// JSON is read as if it were EDN: colons are white space, null is nil, texts before a colon are
/// keywords.
class edn_reader {
 public:
  enum class notation : std::uint8_t { edn, json };

  explicit edn_reader(std::string_view text, notation n = notation::edn);
  /// Holds only one value of `source` in memory at a time. `source` must outlive the reader.
  edn_reader(text_stream& source, notation n);

  /// From now on, equal lists and maps no longer share their memory. That saves time if the caller
  /// keeps none of them.
  void stop_sharing() { shares_ = false; }

  /// The next value; nothing at the end of the text.
  /// Errors: invalid_argument with line, column, cause and remedy. Nothing can be read after an
  ///         error.
  [[nodiscard]] absl::StatusOr<std::optional<value>> next();
  /// Like `next`. If the value is a map, with or without a tag, its entries keep the order of the
  /// text. That is faster, but the map can only be iterated.
  [[nodiscard]] absl::StatusOr<std::optional<value>> next_record();
  /// Steps into a vector or list that begins here, so that its items come one by one. Returns false
  /// if something else comes next.
  [[nodiscard]] bool enter();
  /// The line where the last value began; counts from 1.
  [[nodiscard]] std::size_t line() const { return line_; }
  /// How much of the text has been read.
  [[nodiscard]] std::size_t position() const { return in_.position(); }

 private:
  using result = absl::StatusOr<value>;

  absl::StatusOr<std::optional<value>> next(bool is_record);
  absl::StatusOr<std::optional<value>> next_in_window();
  absl::Status discard();  // skips spaces, comments and `#_` values
  result read();
  result read_value();
  template <class Receiver>
  bool read_plain(const Receiver& receive);
  absl::StatusOr<bool> closes(char end);  // consumes `end` if it comes next
  absl::StatusOr<std::vector<value>> read_until(char end);
  result read_sequence(char end);
  result read_map(bool is_sorted);
  result read_text();
  absl::Status read_escape(std::string& text);
  absl::StatusOr<std::uint32_t> read_code();  // after a `\u`
  result read_after_hash();
  result read_character();
  result read_word();
  value once(value v);
  const value& keyword_of(std::string_view name);  // valid until the next call

  edn_scanner in_;
  text_stream* source_ = nullptr;
  bool json_;
  bool shares_ = true;
  bool is_record_ = false;  // the value that comes next
  std::size_t line_ = 1;
  unsigned depth_ = 0;
  char inside_ = '\0';  // the character that ends the entered sequence
  absl::Status failed_;
  std::vector<value> recent_;    // a cache of short values, by hash, because histories repeat them
  std::vector<value> keywords_;  // likewise
};

/// Parses a text that holds exactly one value, such as a command-line option.
[[nodiscard]] absl::StatusOr<value> parse_value(std::string_view text);

}  // namespace atomix::checker

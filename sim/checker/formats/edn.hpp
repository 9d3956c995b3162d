// SPDX-License-Identifier: Apache-2.0
/// \file Reads EDN (extensible data notation): values one after another from a text.
#pragma once

#include "actors/history/value.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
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

  /// The next value; nothing at the end of the text.
  /// Errors: invalid_argument with line, column, cause and remedy. Nothing can be read after an
  ///         error.
  [[nodiscard]] absl::StatusOr<std::optional<value>> next();
  /// Steps into a vector or list that begins here, so that its items come one by one. Returns false
  /// if something else comes next.
  [[nodiscard]] bool enter();
  /// The line where the last value began; counts from 1.
  [[nodiscard]] std::size_t line() const { return line_; }
  /// How much of the text has been read.
  [[nodiscard]] std::size_t position() const { return at_; }

 private:
  using result = absl::StatusOr<value>;

  [[nodiscard]] bool is_space(char c) const;
  [[nodiscard]] bool ends_word(char c) const;
  void skip_space();
  [[nodiscard]] bool at_end() const { return at_ >= text_.size(); }
  [[nodiscard]] char peek() const { return at_end() ? '\0' : text_[at_]; }
  char take();
  absl::Status discard();  // skips spaces, comments and `#_` values
  result read();
  result read_value();
  absl::StatusOr<bool> closes(char end);  // consumes `end` if it comes next
  absl::StatusOr<std::vector<value>> read_until(char end);
  result read_sequence(char end);
  result read_map();
  result read_text();
  absl::Status read_escape(std::string& text);
  absl::StatusOr<std::uint32_t> read_code();  // after a `\u`
  result read_after_hash();
  result read_character();
  std::string_view take_word();
  result read_word();
  value once(value v);
  [[nodiscard]] absl::Status error(std::string_view cause, std::string_view remedy) const;

  std::string_view text_;
  bool json_;
  std::size_t at_ = 0;
  std::size_t present_line_ = 1;
  std::size_t line_ = 1;
  unsigned depth_ = 0;
  char inside_ = '\0';  // the character that ends the entered sequence
  absl::Status failed_;
  std::vector<value> recent_;  // a cache of short values, by hash, because histories repeat them
};

/// Parses a text that holds exactly one value, such as a command-line option.
[[nodiscard]] absl::StatusOr<value> parse_value(std::string_view text);

}  // namespace atomix::checker

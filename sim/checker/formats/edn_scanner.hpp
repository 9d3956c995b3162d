// SPDX-License-Identifier: Apache-2.0
/// \file The position of a reader in an EDN text: white space, words, lines and columns.
#pragma once

#include "sim/checker/formats/text_stream.hpp"

#include <absl/status/status.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace atomix::checker {

class edn_scanner {
 public:
  /// With `is_json`, colons are white space.
  edn_scanner(std::string_view text, bool is_json);

  [[nodiscard]] bool at_end() const { return at_ >= text_.size(); }
  [[nodiscard]] char peek() const { return at_end() ? '\0' : text_[at_]; }
  [[nodiscard]] std::string_view rest() const { return text_.substr(at_); }
  [[nodiscard]] std::size_t line() const { return line_; }
  /// The number of bytes that were taken, also from earlier windows.
  [[nodiscard]] std::size_t position() const { return dropped_ + at_; }

  /// Requires: not at the end.
  char take() {
    const char c = text_[at_++];
    if (c == '\n' || (c == '\r' && peek() != '\n')) ++line_;
    return c;
  }
  /// Requires: these bytes have no line break.
  std::string_view take(std::size_t bytes) {
    at_ += bytes;
    return text_.substr(at_ - bytes, bytes);
  }
  /// Takes all up to the next white space or delimiter.
  std::string_view take_word();
  /// Skips a blank, and takes a word of up to 18 digits if one comes next.
  std::optional<std::int64_t> take_digits() {
    constexpr std::size_t digits_max = 18;
    if (peek() == ' ') ++at_;
    const std::size_t start = at_;
    std::int64_t number = 0;
    while (at_ - start < digits_max && peek() >= '0' && peek() <= '9')
      number = number * 10 + (text_[at_++] - '0');
    if (at_ != start && !at_end()
        && (next_kind() == byte_kind::space || next_kind() == byte_kind::delimiter))
      return number;
    at_ = start;
    return std::nullopt;
  }
  /// Skips white space, commas and comments.
  void skip_space();
  /// Continues in a longer window of `source`, whose window this scanner shows.
  void extend(text_stream& source);

  /// Returns an invalid_argument error at the present line and column.
  [[nodiscard]] absl::Status error(std::string_view cause, std::string_view remedy) const;

 private:
  enum class byte_kind : std::uint8_t { word, space, delimiter, wide };
  using byte_kinds = std::array<byte_kind, 256>;

  [[nodiscard]] static byte_kinds kinds_of_bytes(bool is_json);
  [[nodiscard]] byte_kind next_kind() const {
    return (*kinds_)[static_cast<unsigned char>(text_[at_])];
  }
  [[nodiscard]] std::size_t column() const;

  std::string_view text_;
  const byte_kinds* kinds_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t dropped_ = 0;       // bytes before `text_`
  std::size_t first_column_ = 1;  // of `text_`
};

}  // namespace atomix::checker

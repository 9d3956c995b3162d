// SPDX-License-Identifier: Apache-2.0
/// \file Turns the bytes of users' files into text, with ICU. A file is UTF-8, unless its byte
/// order mark names another encoding. The text is UTF-8, without that mark.
#pragma once

#include <absl/status/statusor.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

struct UConverter;

namespace atomix {

/// Decodes a file that arrives in pieces. A piece may end within a character.
class text_decoder {
 public:
  /// Appends the characters that `bytes` completes to `text`. Line ends stay as they are.
  /// Errors: invalid_argument, with the place in the file. `text` then ends before that place.
  [[nodiscard]] absl::Status append(std::string_view bytes, bool is_last, std::string& text);

 private:
  struct closer {
    void operator()(UConverter* converter) const;
  };

  absl::Status convert(std::string_view bytes, bool is_last, std::string& text);

  std::string start_;  // of the file, until it is long enough to show a mark
  std::unique_ptr<UConverter, closer> converter_;
  std::size_t offset_ = 0;  // in the file, of the next byte for `converter_`
};

/// Decodes a whole file. Each line end becomes LF, whether it is LF, CR LF or CR.
/// Errors: invalid_argument – "line 3, column 5: ...".
[[nodiscard]] absl::StatusOr<std::string> decode_text(std::string_view bytes);

/// Returns the place of the character that follows `text`: "line 3, column 5".
[[nodiscard]] std::string place_after(std::string_view text);

/// Returns the size in bytes of the first character if it is white space, and otherwise 0. The
/// spaces without a width count too. One of them is the byte order mark, which joined files have.
[[nodiscard]] std::size_t first_space(std::string_view text);

/// If the first character is not ASCII, and looks like a space or like nothing, returns its name:
/// "no-break space (U+00A0)". Otherwise the result is empty.
[[nodiscard]] std::string name_of_invisible(std::string_view text);

}  // namespace atomix

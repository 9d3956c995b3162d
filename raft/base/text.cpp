// SPDX-License-Identifier: Apache-2.0
#include "raft/base/text.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_replace.h>
#include <unicode/uchar.h>
#include <unicode/ucnv.h>
#include <unicode/ustring.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace atomix {
namespace {

// Enough for the marks of UTF-8 and UTF-16. With more, ICU would take the text "+/v8" for the mark
// of UTF-7.
constexpr std::int32_t mark_bytes = 3;
constexpr std::size_t piece_bytes = 1U << 16U;

bool has_failed(UErrorCode error) {
  return U_FAILURE(error) != 0;
}

void append_units(std::u16string_view units, std::string& text) {
  std::string bytes(3 * units.size(), '\0');
  std::int32_t size = 0;
  UErrorCode error = U_ZERO_ERROR;
  u_strToUTF8(
      bytes.data(),
      static_cast<std::int32_t>(bytes.size()),
      &size,
      units.data(),
      static_cast<std::int32_t>(units.size()),
      &error);
  text.append(bytes, 0, static_cast<std::size_t>(size));
}

// `offset` is that of the first byte that the converter has not taken.
absl::Status invalid_bytes(const UConverter* converter, std::size_t offset) {
  std::array<char, 32> invalid{};
  auto size = static_cast<std::int8_t>(invalid.size());
  UErrorCode error = U_ZERO_ERROR;
  ucnv_getInvalidChars(converter, invalid.data(), &size, &error);
  return absl::InvalidArgumentError(
      absl::StrFormat(
          "byte %d is not valid %s. Save the file as UTF-8",
          offset - static_cast<std::uint8_t>(size) + 1,
          ucnv_getName(converter, &error)));
}

std::string with_line_feeds(std::string_view text) {
  return absl::StrReplaceAll({text.data(), text.size()}, {{"\r\n", "\n"}, {"\r", "\n"}});
}

}  // namespace

void text_decoder::closer::operator()(UConverter* converter) const {
  ucnv_close(converter);
}

absl::Status text_decoder::append(std::string_view bytes, bool is_last, std::string& text) {
  if (converter_ != nullptr) return convert(bytes, is_last, text);
  const std::string_view more = bytes.substr(0, mark_bytes - start_.size());
  start_ += more;
  if (std::ssize(start_) < mark_bytes && !is_last) return absl::OkStatus();
  UErrorCode error = U_ZERO_ERROR;
  std::int32_t mark = 0;
  const char* const marked = ucnv_detectUnicodeSignature(
      start_.data(), static_cast<std::int32_t>(start_.size()), &mark, &error);
  if (marked == nullptr && start_.contains('\0')) {
    return absl::InvalidArgumentError(
        "the text begins with a NUL byte, as UTF-16 without a byte order mark does. Save the file "
        "as UTF-8");
  }
  converter_.reset(ucnv_open(marked == nullptr ? "UTF-8" : marked, &error));
  ucnv_setToUCallBack(converter_.get(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &error);
  if (has_failed(error))
    return absl::InvalidArgumentError(absl::StrCat("ICU has failed with ", u_errorName(error)));
  offset_ = static_cast<std::size_t>(mark);
  if (absl::Status s = convert(start_.substr(offset_), false, text); !s.ok()) return s;
  return convert(bytes.substr(more.size()), is_last, text);
}

absl::Status text_decoder::convert(std::string_view bytes, bool is_last, std::string& text) {
  UConverter* const from = converter_.get();
  for (bool has_more = true; has_more;) {
    const std::string_view piece = bytes.substr(0, piece_bytes);
    bytes.remove_prefix(piece.size());
    has_more = !bytes.empty();
    UErrorCode error = U_ZERO_ERROR;
    // Valid UTF-8 needs no conversion, which would slow down the check of a large history.
    if (ucnv_getType(from) == UCNV_UTF8 && ucnv_toUCountPending(from, &error) == 0
        && is_utf8(piece)) {
      text += piece;
      offset_ += piece.size();
      continue;
    }
    std::u16string units(2 * (piece.size() + 1), u'\0');  // a byte completes at most a pair
    char16_t* to = units.data();
    const char* next = piece.data();
    const auto flushes = static_cast<UBool>(is_last && !has_more);
    ucnv_toUnicode(
        from, &to, to + units.size(), &next, next + piece.size(), nullptr, flushes, &error);
    append_units({units.data(), to}, text);
    offset_ += static_cast<std::size_t>(next - piece.data());
    if (has_failed(error)) return invalid_bytes(from, offset_);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> decode_text(std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  if (const absl::Status s = text_decoder{}.append(bytes, true, text); !s.ok())
    return absl::InvalidArgumentError(absl::StrCat(place_after(text), ": ", s.message()));
  if (text.contains('\r')) text = with_line_feeds(text);
  return text;
}

std::string place_after(std::string_view text) {
  const std::size_t line_begin = text.find_last_of("\r\n") + 1;  // 0 if there is none
  return absl::StrFormat(
      "line %d, column %d",
      std::ranges::count(with_line_feeds(text), '\n') + 1,
      count_characters(text.substr(line_begin)) + 1);
}

std::size_t first_space(std::string_view text) {
  constexpr UChar32 zero_width_space = 0x200b;
  constexpr UChar32 byte_order_mark = 0xfeff;
  const auto [code, size] = first_character(text);
  return u_isspace(code) != 0 || code == zero_width_space || code == byte_order_mark ? size : 0;
}

std::string name_of_invisible(std::string_view text) {
  const auto [code, size] = first_character(text);
  if (size <= 1) return {};
  // Words in Persian and in the scripts of India need the joiners.
  const bool is_hidden = u_charType(code) == U_FORMAT_CHAR
                         && u_hasBinaryProperty(code, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0
                         && u_hasBinaryProperty(code, UCHAR_JOIN_CONTROL) == 0;
  if (!is_hidden && first_space(text) == 0) return {};
  std::array<char, 128> name{};
  UErrorCode error = U_ZERO_ERROR;
  u_charName(
      code, U_EXTENDED_CHAR_NAME, name.data(), static_cast<std::int32_t>(name.size() - 1), &error);
  return absl::StrFormat("%s (U+%04X)", absl::AsciiStrToLower(name.data()), code);
}

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/edn_scanner.hpp"

#include "sim/checker/history/cat.hpp"

#include "raft/base/text.hpp"
#include "raft/base/utf8.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace atomix::checker {

edn_scanner::edn_scanner(std::string_view text, bool is_json) : text_(text) {
  static const byte_kinds of_edn = kinds_of_bytes(false);
  static const byte_kinds of_json = kinds_of_bytes(true);
  kinds_ = is_json ? &of_json : &of_edn;
}

edn_scanner::byte_kinds edn_scanner::kinds_of_bytes(bool is_json) {
  byte_kinds kinds{};
  for (std::size_t code = 0; code < kinds.size(); ++code) {
    const char c = static_cast<char>(code);
    const std::string text(1, c);
    if (code >= 0xc0) kinds[code] = byte_kind::wide;
    if (first_space(text) != 0 || c == ',' || (is_json && c == ':')) kinds[code] = byte_kind::space;
    if (contains("()[]{}\";", text)) kinds[code] = byte_kind::delimiter;
  }
  return kinds;
}

std::string_view edn_scanner::take_word() {
  const std::size_t start = at_;
  for (; !at_end(); ++at_) {
    const byte_kind kind = next_kind();
    if (kind != byte_kind::word && (kind != byte_kind::wide || first_space(rest()) != 0)) break;
  }
  return text_.substr(start, at_ - start);
}

void edn_scanner::skip_space() {
  while (!at_end()) {
    const byte_kind kind = next_kind();
    if (kind == byte_kind::space) {
      take();
    } else if (text_[at_] == ';') {
      at_ = std::min(text_.find_first_of("\r\n", at_), text_.size());
    } else if (const std::size_t size = kind == byte_kind::wide ? first_space(rest()) : 0) {
      at_ += size;
    } else {
      return;
    }
  }
}

void edn_scanner::extend(text_stream& source) {
  first_column_ = column();
  source.advance(at_);
  dropped_ += std::exchange(at_, 0);
  text_ = source.window();
}

std::size_t edn_scanner::column() const {
  const std::string_view before = text_.substr(0, at_);
  const std::size_t line_begin = before.find_last_of("\r\n") + 1;  // 0 if there is none
  return count_characters(before.substr(line_begin)) + (line_begin == 0 ? first_column_ : 1);
}

absl::Status edn_scanner::error(std::string_view cause, std::string_view remedy) const {
  return absl::InvalidArgumentError(
      cat("line ", line_, ", column ", column(), ": ", cause, " ", remedy));
}

}  // namespace atomix::checker

// SPDX-License-Identifier: Apache-2.0
/// \file Escapes the text of a run, which may hold any bytes, for JSON, EDN, HTML and the shell.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::sim {

/// A JSON string with its quotes. Safe inside <script>: has no `<`, `>` or `&`. Invalid UTF-8 is
/// replaced by U+FFFD.
[[nodiscard]] std::string json_string(std::string_view text);

/// An EDN string with its quotes, as Clojure's readers take it. One line; repairs UTF-8 as well.
[[nodiscard]] std::string edn_string(std::string_view text);

/// An EDN keyword: "election safety" becomes ":election-safety". Never empty.
[[nodiscard]] std::string edn_keyword(std::string_view text);

/// An EDN integer: those that do not fit into 63 bits get the suffix N.
[[nodiscard]] std::string edn_integer(std::uint64_t number);

/// Text of an HTML element or of an attribute in double quotes.
[[nodiscard]] std::string html_text(std::string_view text);

/// Returns `text` on one line: line ends and other control characters become spaces.
[[nodiscard]] std::string one_line(std::string_view text);

/// Formats the number as 16 hexadecimal digits.
[[nodiscard]] std::string hexadecimal(std::uint64_t number);

/// Quotes `word` as one word for a POSIX shell.
[[nodiscard]] std::string shell_word(const std::string& word);

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
/// \file A regular expression for lines of output.
#pragma once

#include <absl/status/statusor.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <regex.h>

#include <array>
#include <memory>
#include <string>

namespace atomix::guest {

class pattern {
 public:
  /// Matches nothing.
  pattern() = default;
  /// An empty text matches nothing. Errors: invalid_argument.
  [[nodiscard]] static absl::StatusOr<pattern> of(const std::string& text) {
    pattern made;
    const std::string expression = as_expression(text);
    if (expression.empty()) return made;
    if (text.contains("\\d")) return absl::InvalidArgumentError("write [0-9] for \\d");
    auto compiled = std::make_unique<regex_t>();
    if (const int error = ::regcomp(compiled.get(), expression.c_str(), REG_EXTENDED | REG_NOSUB)) {
      std::array<char, 100> cause{};
      ::regerror(error, compiled.get(), cause.data(), cause.size());
      return absl::InvalidArgumentError(std::string{"no regular expression: "} + cause.data());
    }
    made.compiled_.reset(
        compiled.release(), [](regex_t* old) { ::regfree(std::unique_ptr<regex_t>{old}.get()); });
    return made;
  }

  [[nodiscard]] bool is_in(const std::string& line) const {
    regmatch_t whole{0, static_cast<regoff_t>(line.size())};
    return compiled_ != nullptr
           && ::regexec(compiled_.get(), line.c_str(), 1, &whole, REG_STARTEND) == 0;
  }

 private:
  // In the double quotes of TOML and C++, \b is a backspace, but the user means the edge of a word.
  // Lines are alternatives, as for grep.
  [[nodiscard]] static std::string as_expression(const std::string& text) {
    const std::string with_edges = absl::StrReplaceAll(text, {{"\b", "\\b"}});
    return absl::StrJoin(absl::StrSplit(with_edges, '\n', absl::SkipEmpty{}), "|");
  }

  std::shared_ptr<regex_t> compiled_;
};

}  // namespace atomix::guest

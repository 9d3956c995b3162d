// SPDX-License-Identifier: Apache-2.0
/// \file The syntax of a configuration file: TOML, or the style of INI files.
#pragma once

#include <absl/status/statusor.h>

#include <string>
#include <vector>

namespace atomix {

struct config_entry {
  std::string key;    ///< as written; "SECTION.KEY" in another section than [default]
  std::string value;  ///< the elements of an array are joined by commas
  bool is_array = false;
  std::size_t line = 0;  ///< the first is 1
  /// The value with the comment that follows it after a semicolon; empty if there is none.
  std::string with_comment = {};
  /// The value has no quotes, and a sign in it may or may not begin a comment: `a#b`, `a; b`,
  /// `a // b`.
  bool is_unclear = false;
};

/// Returns the entries in file order. A file that is valid TOML is read as TOML. In other files, a
/// line may also have a value without quotes, only a key, which means "true", or a comment after a
/// semicolon that begins a word.
/// Errors: invalid_argument – "line N ...".
[[nodiscard]] absl::StatusOr<std::vector<config_entry>> read_config_entries(
    const std::string& text);

/// `value` as a string of TOML, with its quotes.
[[nodiscard]] std::string toml_string(const std::string& value);

}  // namespace atomix

// SPDX-License-Identifier: Apache-2.0
/// \file Reads the fields of a scenario file. Each number has a valid range. Outside it, a run
/// would report false violations, or run something other than the file says.
#pragma once

#include "sim/run/scenario/system_settings.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>

namespace atomix::sim {

/// Returns the numeric field of all systems that has this name; null if there is none.
[[nodiscard]] const number_field* find_number_field(std::string_view name);

/// The fields of one JSON object. All errors are std::invalid_argument and name the field, its
/// value and what it may be.
class scenario_fields {
 public:
  /// `place` is the prefix of field names in error messages, such as "" or "faults[2].".
  scenario_fields(const nlohmann::json& object, std::string place);

  /// Leaves `into` alone if the field is optional and not there.
  template <class Number>
  void read(const char* name, Number& into) {
    read(*find_number_field(name), into);
  }
  template <class Number>
  void read(const number_field& field, Number& into) {
    if (const nlohmann::json* found = find(field.name, field.when))
      into = static_cast<Number>(number_in(*found, field));
  }
  void read(const char* name, bool& into);
  /// Returns an empty text if the field is optional and not there.
  [[nodiscard]] std::string text(const char* name, presence when = presence::needed);
  /// Returns the position of the field's text in `names`.
  [[nodiscard]] std::size_t choice(const char* name, std::span<const std::string_view> names);
  [[nodiscard]] const nlohmann::json& list(const char* name);
  [[nodiscard]] bool has(const char* name) const { return object_.contains(name); }
  /// Allows the field `name` without reading it.
  void pass_over(const char* name) { known_.insert(name); }
  /// Throws if the object has a field that was neither read nor passed over.
  void expect_no_others() const;

  [[noreturn]] void refuse(
      std::string_view name, const nlohmann::json& found, const std::string& expected) const;

 private:
  [[nodiscard]] const nlohmann::json* find(const char* name, presence when);
  [[nodiscard]] std::uint64_t number_in(const nlohmann::json& found, const number_field& field);

  const nlohmann::json& object_;
  std::string place_;
  std::set<std::string, std::less<>> known_;
};

/// Parses `text` as JSON. `own` are the fields of its kind of system, for messages.
/// Errors: std::invalid_argument, with the line and column of a syntax error, or for a duplicate
///         field.
[[nodiscard]] nlohmann::json parse_scenario_text(
    std::string_view text, std::span<const number_field> own);

}  // namespace atomix::sim

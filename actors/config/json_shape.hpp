// SPDX-License-Identifier: Apache-2.0
/// \file Internal. Finds what the JSON library accepts in silence: deep nesting, and repeated
/// names.
///
/// The library's parser with a callback could do that too. But it searches the whole list after
/// each object in it, so its cost is quadratic.
#pragma once

#include <nlohmann/json.hpp>

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

class json_shape {
 public:
  /// Reads `text` up to its first defect. Syntax errors are left to the parser.
  /// `depth_max` is the most lists and objects that may be open at once.
  json_shape(std::string_view text, std::size_t depth_max) : depth_max_(depth_max) {
    nlohmann::json::sax_parse(text, this);
  }

  [[nodiscard]] bool is_too_deep() const { return names_.size() > depth_max_; }
  /// Returns a name that one object has twice. The library would keep only its last value.
  [[nodiscard]] const std::optional<std::string>& repeated_name() const { return repeated_; }

  // The interface for the parser. False stops it.

  static bool null() { return true; }
  static bool boolean(bool /*value*/) { return true; }
  static bool number_integer(std::int64_t /*value*/) { return true; }
  static bool number_unsigned(std::uint64_t /*value*/) { return true; }
  static bool number_float(double /*value*/, const std::string& /*text*/) { return true; }
  static bool string(const std::string& /*value*/) { return true; }
  static bool binary(const nlohmann::json::binary_t& /*value*/) { return true; }
  static bool parse_error(
      std::size_t /*at*/, const std::string& /*token*/, const std::exception& /*error*/) {
    return false;
  }
  bool start_object(std::size_t /*size*/) {
    names_.emplace_back();
    return !is_too_deep();
  }
  bool end_object() {
    names_.pop_back();
    return true;
  }
  bool start_array(std::size_t size) { return start_object(size); }
  bool end_array() { return end_object(); }
  bool key(const std::string& name) {
    if (!names_.back().insert(name).second) repeated_ = name;
    return !repeated_;
  }

 private:
  std::size_t depth_max_;
  std::vector<std::set<std::string>> names_;  // of each open object or list
  std::optional<std::string> repeated_;
};

}  // namespace atomix

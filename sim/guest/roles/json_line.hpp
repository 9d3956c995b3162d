// SPDX-License-Identifier: Apache-2.0
/// \file The lines of JSON that guests read and write.
#pragma once

#include "actors/history/value.hpp"
#include "sim/checker/formats/edn.hpp"

#include <optional>
#include <string>

namespace atomix::guest {

/// Returns the object on the line, with keywords as its keys; nil if the line is something else.
[[nodiscard]] inline checker::value object_in(const std::string& line) {
  checker::edn_reader reader{line, checker::edn_reader::notation::json};
  const checker::value first = reader.next().value_or(std::nullopt).value_or(checker::value{});
  const auto more = reader.next();
  return first.as<checker::dictionary>() != nullptr && more.ok() && !*more ? first
                                                                           : checker::value{};
}

/// Returns nil if `object` has no such field.
[[nodiscard]] inline checker::value field_of(const checker::value& object, const char* name) {
  const checker::value* const found = object.find(checker::value::word(name));
  return found == nullptr ? checker::value{} : *found;
}

}  // namespace atomix::guest

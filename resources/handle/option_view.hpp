// SPDX-License-Identifier: Apache-2.0
/// \file Fields for options that are written in braces inside `co_await`. GCC 12 destroys the
/// fields of such a temporary twice, so they only refer to their values.
#pragma once

#include <concepts>
#include <type_traits>

namespace atomix::resources {

/// Refers to anything that converts to a `Value`, until the end of the full expression.
template <class Value>
class option_view {
 public:
  option_view() = default;
  // NOLINTBEGIN(*-explicit-constructor): it stands for a `Value`
  /// Refers to an object.
  template <class From>
    requires std::is_object_v<From> && std::convertible_to<const From&, Value>
  option_view(const From& from)
      : from_(static_cast<const void*>(&from)),
        convert_([](const void* at) -> Value { return *static_cast<const From*>(at); }) {}

  /// Refers to a function.
  template <class Function>
    requires std::is_function_v<Function> && std::convertible_to<Function*, Value>
  option_view(Function& from)
      : from_(reinterpret_cast<void*>(&from)), convert_([](const void* at) -> Value {
          return reinterpret_cast<Function*>(const_cast<void*>(at));
        }) {}
  // NOLINTEND(*-explicit-constructor)

  /// Returns a copy of the value, or a default `Value` if the field was left out.
  [[nodiscard]] Value get() const { return from_ == nullptr ? Value{} : convert_(from_); }

 private:
  const void* from_ = nullptr;
  Value (*convert_)(const void*) = nullptr;
};

}  // namespace atomix::resources

// SPDX-License-Identifier: Apache-2.0
/// \file Finds the function that one of our definitions hides.
#pragma once

#include "raft/base/check.hpp"

#include <dlfcn.h>

#include <atomic>
#include <string_view>
#include <type_traits>

namespace atomix::testing {

/// Calls the hidden library function. It works before static constructors have run, and takes no
/// lock of its own: allocators use it.
template <class Function>
class real_function {
 public:
  /// `of_sanitizer` is null if no sanitizer intercepts the function.
  constexpr real_function(const char* symbol, Function* of_sanitizer)
      : symbol_(symbol), found_(of_sanitizer) {}

  template <class... Arguments>
  auto operator()(Arguments... arguments) {
    Function* function = found_.load(std::memory_order_relaxed);
    if (function == nullptr) {
      function = reinterpret_cast<Function*>(find());
      found_.store(function, std::memory_order_relaxed);
    }
    return function(arguments...);
  }

 private:
  // Condition variables have an older version too, which `dlsym` prefers before glibc 2.36.
  [[nodiscard]] void* find() const {
    const bool has_versions = std::string_view{symbol_} == "pthread_cond_timedwait";
    void* found = has_versions ? ::dlvsym(RTLD_NEXT, symbol_, "GLIBC_2.3.2") : nullptr;
    if (found == nullptr) found = ::dlsym(RTLD_NEXT, symbol_);
    ATOMIX_CHECK(
        found != nullptr, "atomix::testing needs a shared C library: link without -static");
    return found;
  }

  const char* symbol_;
  std::atomic<Function*> found_;
};

}  // namespace atomix::testing

/// Defines `real_NAME`, which has the given function type. The runtime of a sanitizer may be in the
/// executable, where RTLD_NEXT does not look. That runtime also exports each function as
/// `__interceptor_NAME`.
// NOLINTBEGIN(bugprone-macro-parentheses): a type cannot stand in parentheses
#define ATOMIX_REAL_FUNCTION(name, ...)                                            \
  extern "C" [[gnu::weak]] std::type_identity_t<__VA_ARGS__> __interceptor_##name; \
  constinit static atomix::testing::real_function<__VA_ARGS__> real_##name(        \
      #name, __interceptor_##name)
// NOLINTEND(bugprone-macro-parentheses)

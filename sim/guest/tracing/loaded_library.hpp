// SPDX-License-Identifier: Apache-2.0
/// \file A shared library that is loaded when a guest first needs it, so that other programs need
/// not have it.
#pragma once

#include "sim/guest/base/call_error.hpp"

#include <dlfcn.h>

#include <string>

namespace atomix::guest {

class loaded_library {
 public:
  /// The library stays loaded. Throws `tracing_error`.
  explicit loaded_library(const std::string& name)
      : name_(name), handle_(::dlopen(name.c_str(), RTLD_NOW)) {
    if (handle_ == nullptr)
      throw tracing_error{"guests need the library " + name + ": install its package"};
  }

  template <class Function>
  [[nodiscard]] Function* find(const char* symbol) const {
    void* const found = ::dlsym(handle_, symbol);
    if (found == nullptr) throw tracing_error{name_ + " has no function " + symbol};
    return reinterpret_cast<Function*>(found);
  }

 private:
  std::string name_;
  void* handle_;
};

/// Returns the function `name` of a `loaded_library`, with the type that its header declares.
#define ATOMIX_LOADED(library, name) (library).find<decltype(name)>(#name)

}  // namespace atomix::guest

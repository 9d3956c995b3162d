// SPDX-License-Identifier: Apache-2.0
#include "resources/machine/thrown_text.hpp"

#include "raft/base/check.hpp"

#include <cxxabi.h>

#include <cstdlib>
#include <exception>
#include <memory>
#include <new>
#include <string_view>
#include <typeinfo>

namespace atomix::resources {
namespace {

std::string type_of_exception() {
  const std::type_info* const type = abi::__cxa_current_exception_type();
  if (type == nullptr) return "an unknown type";
  const std::unique_ptr<char, void (*)(void*)> name{
      abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr), std::free};
  return name == nullptr ? type->name() : name.get();
}

std::string with_text(std::string type, std::string_view text) {
  constexpr std::size_t bytes_max = 1'000;
  if (!text.empty()) type.append(": ").append(text.substr(0, bytes_max));
  return type.substr(0, bytes_max);
}

}  // namespace

std::string text_of_exception() {
  try {
    throw;
  } catch (const std::bad_array_new_length&) {
    return type_of_exception();  // only the type, so that the text does not depend on free memory
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const abi::__forced_unwind&) {
    throw;
  } catch (const check_abort&) {
    throw;
  } catch (const std::exception& e) {
    return with_text(type_of_exception(), e.what());
  } catch (const std::string& text) {
    return with_text("std::string", text);
  } catch (const char* text) {
    return with_text("const char*", text == nullptr ? "" : text);
  } catch (...) {
    return with_text(type_of_exception(), {});
  }
}

}  // namespace atomix::resources

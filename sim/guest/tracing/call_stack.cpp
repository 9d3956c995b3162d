// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/call_stack.hpp"

#include "sim/guest/tracing/loaded_library.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <cxxabi.h>
#include <elfutils/libdwfl.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string_view>

namespace atomix::guest {

namespace {

// Returns the names in a symbol of Rust's mangling "v0", without its types and lifetimes.
std::string path_of_rust_symbol(std::string_view symbol) {
  std::string path;
  while (!symbol.empty() && symbol.front() != '.') {
    std::size_t length = 0;
    const auto digits = static_cast<std::size_t>(
        std::from_chars(symbol.begin(), symbol.end(), length).ptr - symbol.begin());
    if (symbol.front() == 's' || symbol.front() == 'B') {  // a number in base 62 follows
      symbol.remove_prefix(std::min(symbol.find('_'), symbol.size() - 1) + 1);
    } else if (length == 0 || symbol.front() == '0') {
      symbol.remove_prefix(1);
    } else {
      symbol.remove_prefix(digits + (symbol.substr(digits).starts_with('_') ? 1 : 0));
      path.append(path.empty() ? "" : "::").append(symbol.substr(0, length));
      symbol.remove_prefix(std::min(length, symbol.size()));
    }
  }
  return path;
}

std::string demangled(const char* symbol) {
  const std::string name{
      symbol, std::string_view{symbol}.substr(0, std::string_view{symbol}.find('@')).size()};
  const std::unique_ptr<char, decltype(&std::free)> plain{
      name.starts_with("_Z") ? abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr)
                             : nullptr,
      &std::free};
  constexpr std::size_t longest = 150;
  const bool is_of_rust = name.starts_with("_RN") || name.starts_with("_RI");
  if (is_of_rust) return path_of_rust_symbol(name).substr(0, longest);
  return (plain == nullptr ? name : plain.get()).substr(0, longest);
}

struct unwinding {
  const loaded_library& library;
  Dwfl* session;
  std::string text = {};
  int frames_left = 200;

  int add(Dwfl_Frame* frame) {
    Dwarf_Addr place = 0;
    bool is_innermost = false;
    if (!ATOMIX_LOADED(library, dwfl_frame_pc)(frame, &place, &is_innermost)) return DWARF_CB_ABORT;
    place -= is_innermost ? 0 : 1;
    Dwfl_Module* const owner = ATOMIX_LOADED(library, dwfl_addrmodule)(session, place);
    Dwarf_Addr start = 0;
    const char* const file = ATOMIX_LOADED(library, dwfl_module_info)(
        owner, nullptr, &start, nullptr, nullptr, nullptr, nullptr, nullptr);
    const char* const symbol =
        owner == nullptr ? nullptr : ATOMIX_LOADED(library, dwfl_module_addrname)(owner, place);
    absl::StrAppend(&text, "\n      ", symbol == nullptr ? "?" : demangled(symbol));
    if (file != nullptr) {
      absl::StrAppendFormat(
          &text, " (%s+%#x)", std::filesystem::path{file}.filename().string(), place - start);
    }
    return --frames_left == 0 ? DWARF_CB_ABORT : DWARF_CB_OK;
  }
};

}  // namespace

std::string innermost_frames(const std::string& stack) {
  constexpr int frames_max = 16;
  std::size_t end = stack.find('\n');
  for (int frames = 0; frames < frames_max && end != std::string::npos; ++frames)
    end = stack.find('\n', end + 1);
  return stack.substr(0, end);
}

std::string call_stack_of(const tracee& guest) {
  const pid_t id = guest.id_for_debugger();
  try {
    static const loaded_library library{"libdw.so.1"};
    // The usual search for debug files may ask a server.
    const Dwfl_Callbacks finders{
        ATOMIX_LOADED(library, dwfl_linux_proc_find_elf),
        [](auto...) { return -1; },
        nullptr,
        nullptr};
    const std::unique_ptr<Dwfl, decltype(&dwfl_end)> session{
        ATOMIX_LOADED(library, dwfl_begin)(&finders), ATOMIX_LOADED(library, dwfl_end)};
    unwinding stack{library, session.get()};
    const auto add = [](Dwfl_Frame* frame, void* to) {
      return static_cast<unwinding*>(to)->add(frame);
    };
    if (ATOMIX_LOADED(library, dwfl_linux_proc_report)(session.get(), id) == 0
        && ATOMIX_LOADED(library, dwfl_report_end)(session.get(), nullptr, nullptr) == 0
        && ATOMIX_LOADED(library, dwfl_linux_proc_attach)(session.get(), id, true) == 0)
      ATOMIX_LOADED(library, dwfl_getthread_frames)(session.get(), id, add, &stack);
    return stack.text;
  } catch (const tracing_error& missing) {
    return absl::StrCat("\n      no stack, because ", missing.what());
  }
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/standard_library/call_stack.hpp"

#include <absl/debugging/symbolize.h>
#include <absl/strings/str_join.h>
#include <execinfo.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <vector>

namespace atomix::testing {
namespace {

// Returns the name of the calling function; empty if it has no symbol.
std::string function_before(const void* return_address) {
  std::array<char, 512> name{};
  const char* const call = static_cast<const char*>(return_address) - 1;
  return absl::Symbolize(call, name.data(), name.size()) ? name.data() : "";
}

// Whether the frame is the simulator's. Such frames differ between the first run, shrinking and a
// replay.
bool is_below_node(std::string_view function) {
  return function.starts_with("atomix::actors::") || function.starts_with("atomix::sim::")
         || function.starts_with("atomix::coroutines::") || function.starts_with("caf::");
}

}  // namespace

std::string call_stack_from(const void* return_address) {
  constexpr std::size_t lines_max = 12;
  std::array<void*, 48> room{};
  const int depth = ::backtrace(room.data(), room.size());
  const std::span frames{room.data(), static_cast<std::size_t>(depth)};
  std::vector<std::string> lines;
  for (auto frame = std::ranges::find(frames, return_address); frame != frames.end(); ++frame) {
    const std::string function = function_before(*frame);
    if (lines.size() == lines_max || is_below_node(function)) break;
    if (!function.empty()) lines.push_back("    in " + function);
  }
  // Drop the last frames, which only lead from the simulator to the node's code.
  while (!lines.empty() && lines.back().starts_with("    in std::"))
    lines.pop_back();
  if (lines.empty()) return "    in a function without a name: build with -O0, and do not strip";
  return absl::StrJoin(lines, "\n");
}

}  // namespace atomix::testing

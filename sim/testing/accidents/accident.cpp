// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/accidents/accident.hpp"

#include "sim/world/engine/program_environment.hpp"
#include "sim/world/engine/world.hpp"

#include <absl/debugging/symbolize.h>
#include <execinfo.h>

#include <algorithm>
#include <cstdio>

namespace atomix::testing {
namespace {

// Whether the frame only forwards a call. Such frames would make up most of each stack.
bool is_call_wrapper(std::string_view function) {
  if (!function.starts_with("std::") && !function.starts_with("absl::")) return false;
  return std::ranges::any_of(
      std::array{"invoke", "InvokeObject", "std::function<", "coroutine_handle<"},
      [function](const char* part) { return function.contains(part); });
}

}  // namespace

void accident::locate(const void* caller) {
  step = steps_so_far();
  node = {};
  if (const sim::world* const w = sim::running_world()) {
    at = w->now();
    w->name_of(w->running()).copy(node.data(), node.size() - 1);
  }
  std::array<void*, 48> all{};
  void** const end = all.data() + ::backtrace(all.data(), static_cast<int>(all.size()));
  void** const own = std::find(all.data(), end, caller);
  void** const first = own == end ? all.data() : own + 1;
  depth = std::min(frames.size(), static_cast<std::size_t>(end - first));
  std::copy_n(first, depth, frames.begin());
}

void accident::write_stack(absl::FunctionRef<void(std::string_view)> out) const {
  constexpr std::size_t lines_max = 16;
  std::size_t lines = 0;
  for (std::size_t i = 0; i < depth && lines < lines_max; ++i) {
    // A return address may be the first byte of the next function.
    const char* const place = static_cast<const char*>(frames[i]) - (i == 0 ? 0 : 1);
    std::array<char, 200> name{};
    if (!absl::Symbolize(place, name.data(), static_cast<int>(name.size())))
      std::snprintf(name.data(), name.size(), "%p", frames[i]);
    if (is_call_wrapper(name.data())) continue;
    std::array<char, 240> line{};
    std::snprintf(line.data(), line.size(), "    #%zu %s\n", lines++, name.data());
    out(line.data());
  }
}

void prepare_accidents() {
  void* frame = nullptr;
  ::backtrace(&frame, 1);
}

std::uint64_t steps_so_far() {
  const sim::world* const w = sim::running_world();
  return w == nullptr ? 0 : w->actor_steps() + w->events();
}

}  // namespace atomix::testing

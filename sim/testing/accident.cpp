// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/accident.hpp"

#include "sim/engine/program_environment.hpp"
#include "sim/engine/world.hpp"

#include <absl/debugging/symbolize.h>
#include <execinfo.h>

#include <algorithm>
#include <cstdio>

namespace atomix::testing {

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
  for (std::size_t i = 0; i < depth; ++i) {
    // A return address may be the first byte of the next function.
    const char* const place = static_cast<const char*>(frames[i]) - (i == 0 ? 0 : 1);
    std::array<char, 200> name{};
    if (!absl::Symbolize(place, name.data(), static_cast<int>(name.size())))
      std::snprintf(name.data(), name.size(), "%p", frames[i]);
    std::array<char, 240> line{};
    std::snprintf(line.data(), line.size(), "    #%zu %s\n", i, name.data());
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

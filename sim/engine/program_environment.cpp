// SPDX-License-Identifier: Apache-2.0
#include "sim/engine/program_environment.hpp"

#include "sim/engine/world.hpp"

#include <utility>

namespace atomix::sim {
namespace {

thread_local const world* world_of_this_thread = nullptr;

}  // namespace

program_environment* running_environment() {
  const world* const w = world_of_this_thread;
  return w == nullptr ? nullptr : w->environment_of(w->running());
}

const world* running_world() {
  return world_of_this_thread;
}

environment_scope::environment_scope(const world& w)
    : outer_(std::exchange(world_of_this_thread, &w)) {}

environment_scope::~environment_scope() {
  world_of_this_thread = outer_;
}

}  // namespace atomix::sim

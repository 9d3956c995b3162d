// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/program_environment.hpp"

#include "sim/world/engine/world.hpp"

#include <utility>

namespace atomix::sim {
namespace {

thread_local const world* world_of_this_thread = nullptr;
thread_local program_environment* acting_environment = nullptr;

}  // namespace

program_environment* running_environment() {
  if (acting_environment != nullptr) return acting_environment;
  const world* const w = world_of_this_thread;
  return w == nullptr ? nullptr : w->environment_of(w->running());
}

const world* running_world() {
  return world_of_this_thread;
}

environment_scope::environment_scope(const world& w, program_environment* acting)
    : outer_(std::exchange(world_of_this_thread, &w)),
      outer_acting_(std::exchange(acting_environment, acting)) {}

environment_scope::~environment_scope() {
  world_of_this_thread = outer_;
  acting_environment = outer_acting_;
}

}  // namespace atomix::sim

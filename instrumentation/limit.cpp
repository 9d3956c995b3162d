// SPDX-License-Identifier: Apache-2.0
#include "instrumentation/limit.hpp"

#ifdef ATOMIX_SIMULATION

#include <algorithm>
#include <utility>

namespace atomix {
namespace {
thread_local bool limits_are_tiny = false;
thread_local std::uint64_t present_visits = 0;

}  // namespace

tiny_limits::tiny_limits() : were_tiny_(std::exchange(limits_are_tiny, true)) {}

tiny_limits::~tiny_limits() {
  limits_are_tiny = were_tiny_;
}

std::uint64_t count_limit(std::uint64_t usual) {
  return limits_are_tiny ? std::min<std::uint64_t>(usual, 3) : usual;
}

std::uint64_t bytes_limit(std::uint64_t usual) {
  return limits_are_tiny ? usual >> 20U : usual;
}

std::uint64_t step_limit(std::uint64_t usual) {
  return limits_are_tiny ? usual >> 10U : usual;
}

void note_visits(std::uint64_t elements) {
  present_visits += elements;
}

std::uint64_t take_visits() {
  return std::exchange(present_visits, 0);
}

}  // namespace atomix

#endif

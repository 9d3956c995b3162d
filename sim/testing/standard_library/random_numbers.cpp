// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/standard_library/random_numbers.hpp"

#include "sim/testing/standard_library/real_function.hpp"
#include "sim/testing/standard_library/standard_library.hpp"

#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <cstring>

ATOMIX_REAL_FUNCTION(getrandom, ssize_t(void*, std::size_t, unsigned));
ATOMIX_REAL_FUNCTION(getentropy, int(void*, std::size_t));
ATOMIX_REAL_FUNCTION(rand, int());
ATOMIX_REAL_FUNCTION(srand, void(unsigned));
ATOMIX_REAL_FUNCTION(random, long());
ATOMIX_REAL_FUNCTION(srandom, void(unsigned));

namespace atomix::testing {

void link_random_numbers() {}

void draw_bytes(sim::program_environment& node, void* buffer, std::size_t length) {
  for (std::size_t at = 0; at < length; at += sizeof(std::uint64_t)) {
    const std::uint64_t word = node.draw();
    std::memcpy(static_cast<char*>(buffer) + at, &word, std::min(sizeof word, length - at));
  }
}

}  // namespace atomix::testing

#pragma GCC visibility push(default)
extern "C" {

ssize_t getrandom(void* buffer, std::size_t length, unsigned flags) {
  auto* const node = atomix::sim::running_environment();
  if (node == nullptr) return real_getrandom(buffer, length, flags);
  atomix::testing::draw_bytes(*node, buffer, length);
  return static_cast<ssize_t>(length);
}

int getentropy(void* buffer, std::size_t length) {
  constexpr std::size_t length_max = 256;  // the real function refuses more
  auto* const node = atomix::sim::running_environment();
  if (node == nullptr || length > length_max) return real_getentropy(buffer, length);
  atomix::testing::draw_bytes(*node, buffer, length);
  return 0;
}

int rand() noexcept {
  auto* const node = atomix::sim::running_environment();
  return node == nullptr ? real_rand() : static_cast<int>(node->c_generator().next() & RAND_MAX);
}

long random() noexcept {
  auto* const node = atomix::sim::running_environment();
  return node == nullptr ? real_random() : static_cast<long>(node->c_generator().next() & RAND_MAX);
}

void srand(unsigned seed) noexcept {
  auto* const node = atomix::sim::running_environment();
  if (node == nullptr) return real_srand(seed);
  node->c_generator() = atomix::prng{seed};
}

void srandom(unsigned seed) noexcept {
  auto* const node = atomix::sim::running_environment();
  if (node == nullptr) return real_srandom(seed);
  node->c_generator() = atomix::prng{seed};
}

#if __GLIBC_PREREQ(2, 36)
ATOMIX_REAL_FUNCTION(arc4random, std::uint32_t());
ATOMIX_REAL_FUNCTION(arc4random_buf, void(void*, std::size_t));
ATOMIX_REAL_FUNCTION(arc4random_uniform, std::uint32_t(std::uint32_t));

std::uint32_t arc4random() noexcept {
  auto* const node = atomix::sim::running_environment();
  return node == nullptr ? real_arc4random() : static_cast<std::uint32_t>(node->draw());
}

void arc4random_buf(void* buf, std::size_t size) noexcept {
  auto* const node = atomix::sim::running_environment();
  if (node == nullptr) return real_arc4random_buf(buf, size);
  atomix::testing::draw_bytes(*node, buf, size);
}

std::uint32_t arc4random_uniform(std::uint32_t upper_bound) noexcept {
  auto* const node = atomix::sim::running_environment();
  if (node == nullptr) return real_arc4random_uniform(upper_bound);
  return static_cast<std::uint32_t>(node->draw() % std::max(upper_bound, 1U));
}
#endif

// `std::random_device::_M_getval` reads the processor's generator, and calls none of the functions
// above.
#define ATOMIX_GETVAL "_ZNSt13random_device9_M_getvalEv"

// This definition overrides the shared libstdc++. It is weak, because the static library has one
// too.
[[gnu::weak]] unsigned atomix_device_value(void* device) __asm__(ATOMIX_GETVAL);
unsigned atomix_device_value(void* device) {
  constinit static atomix::testing::real_function<unsigned(void*)> real{ATOMIX_GETVAL, nullptr};
  auto* const node = atomix::sim::running_environment();
  return node == nullptr ? real(device) : static_cast<unsigned>(node->draw());
}

// The static libstdc++ wins over the weak definition, so the linker's --wrap sends all callers
// here: see CMakeLists.txt.
[[gnu::weak]] unsigned atomix_linked_device_value(void* device) __asm__("__real_" ATOMIX_GETVAL);
unsigned atomix_wrapped_device_value(void* device) __asm__("__wrap_" ATOMIX_GETVAL);
unsigned atomix_wrapped_device_value(void* device) {
  auto* const node = atomix::sim::running_environment();
  return node == nullptr ? atomix_linked_device_value(device) : static_cast<unsigned>(node->draw());
}

}  // extern "C"
#pragma GCC visibility pop

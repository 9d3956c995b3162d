// SPDX-License-Identifier: Apache-2.0
// libvoidstar.so: the functions that the open SDKs of Antithesis call. It runs in guests, and needs
// no C library, so it fits each root.
#include "sim/guest/kernel/sdk/requests.hpp"
#include "sim/guest/tracing/edge_map.hpp"

#include <asm/unistd.h>

#include <bit>
#include <cstddef>
#include <cstdint>

using atomix::guest::system_call;

namespace {

void add_edge(std::uint64_t edge) {
  std::bit_cast<atomix::guest::edge_map*>(atomix::guest::edge_map_address)->add(edge);
}

}  // namespace

extern "C" {

void fuzz_json_data(const char* message, std::size_t size) {
  system_call(
      __NR_prctl,
      atomix::guest::pr_sdk_message,
      reinterpret_cast<long>(message),
      static_cast<long>(size));
}

void fuzz_flush() {}

std::uint64_t fuzz_get_random() {
  std::uint64_t number = 0;
  system_call(__NR_getrandom, reinterpret_cast<long>(&number), sizeof number);
  return number;
}

std::size_t init_coverage_module(std::size_t /*edges*/, const char* /*symbols*/) {
  return 0;
}

// False asks not to be called again for this edge.
bool notify_coverage(std::size_t edge) {
  add_edge(edge);
  return false;
}

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,readability-identifier-naming)
void __sanitizer_cov_trace_pc_guard_init(std::uint32_t* /*begin*/, std::uint32_t* /*end*/) {}
void __sanitizer_cov_trace_pc_guard_internal(std::uint32_t* /*guard*/, std::uint64_t edge) {
  add_edge(edge);
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,readability-identifier-naming)
}

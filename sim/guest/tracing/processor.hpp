// SPDX-License-Identifier: Apache-2.0
/// \file The processor of guests: one fixed model, whose time and random numbers belong to the
/// seed.
///
/// The kernel traps `rdtsc`. Not every host can trap `cpuid`, and none `rdrand` or `rdseed`, so
/// their first byte is overwritten, which makes them software interrupts.
#pragma once

#include "sim/guest/tracing/tracee.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <optional>

namespace atomix::guest {

/// Makes these instructions trap in the code that is mapped from files. With `only_at`, only the
/// mapping at that address is changed.
void patch_code(const tracee& guest, std::optional<address> only_at = std::nullopt);

enum class emulated : std::uint8_t { nothing, clock, other };
/// Carries out the instruction at which the guest has faulted, if it is one of these.
[[nodiscard]] emulated emulate_instruction(tracee& guest, std::int64_t now_ns, prng& rng);

/// The features of `cpuid` in edx, which `AT_HWCAP` repeats.
inline constexpr std::uint32_t basic_features = 0x078b'fbff;
inline constexpr int processor_count = 2;

}  // namespace atomix::guest

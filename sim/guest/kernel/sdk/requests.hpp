// SPDX-License-Identifier: Apache-2.0
/// \file What our library for the SDKs asks of the simulated kernel. Each is an option of `prctl`,
/// which needs no descriptor, and so cannot fail.
#pragma once

namespace atomix::guest {

/// Takes the address and the size of a message.
inline constexpr int pr_sdk_message = 0x4154'4d01;
/// Returns when no fault can come any more.
inline constexpr int pr_await_calm = 0x4154'4d02;

/// For code that runs in a guest, and has no C library.
inline long system_call(long number, long a, long b = 0, long c = 0) {
  // NOLINTNEXTLINE(hicpp-no-assembler,portability-no-assembler)
  asm volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
  return number;
}

}  // namespace atomix::guest

// SPDX-License-Identifier: Apache-2.0
/// \file Decodes the instructions of guests, with the library Zydis.
#pragma once

#include "sim/guest/tracing/loaded_library.hpp"

#include <Zydis/Zydis.h>
#include <sys/user.h>

#include <array>
#include <string_view>

namespace atomix::guest {

#include <guest_libraries.inc>

class instruction_decoder {
 public:
  using operands = std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT>;

  /// Throws `tracing_error`.
  [[nodiscard]] static const instruction_decoder& get() {
    static const instruction_decoder only;
    return only;
  }

  /// These return false if `code` begins with no instruction.
  bool decode(std::string_view code, ZydisDecodedInstruction& into) const {
    return ZYAN_SUCCESS(decode_(&decoder_, nullptr, code.data(), code.size(), &into));
  }
  bool decode(std::string_view code, ZydisDecodedInstruction& into, operands& all) const {
    return ZYAN_SUCCESS(decode_all_(&decoder_, code.data(), code.size(), &into, all.data()));
  }

 private:
  instruction_decoder() {
    ATOMIX_LOADED(library_, ZydisDecoderInit)(
        &decoder_, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  }

  loaded_library library_{zydis_library};
  decltype(&ZydisDecoderDecodeInstruction) decode_ =
      ATOMIX_LOADED(library_, ZydisDecoderDecodeInstruction);
  decltype(&ZydisDecoderDecodeFull) decode_all_ = ATOMIX_LOADED(library_, ZydisDecoderDecodeFull);
  ZydisDecoder decoder_{};
};

/// Returns the general register with that number in the encoding of instructions.
[[nodiscard]] inline auto& general_register(user_regs_struct& r, std::size_t number) {
  // clang-format off
  return *std::array{&r.rax, &r.rcx, &r.rdx, &r.rbx, &r.rsp, &r.rbp, &r.rsi, &r.rdi,
                     &r.r8, &r.r9, &r.r10, &r.r11, &r.r12, &r.r13, &r.r14, &r.r15}.at(number);
  // clang-format on
}

}  // namespace atomix::guest

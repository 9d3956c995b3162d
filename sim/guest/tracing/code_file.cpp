// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/code_file.hpp"

#include "sim/guest/tracing/decoder.hpp"
#include "sim/guest/tracing/function_ranges.hpp"

#include <algorithm>
#include <span>
#include <string_view>

namespace atomix::guest {

namespace {

// Other threads cannot see what goes through `rsp` or `fs`.
bool may_access_shared_data(const ZydisDecodedInstruction& one) {
  constexpr std::uint8_t register_operand = 3;
  constexpr std::uint8_t rsp = 4;
  const bool uses_stack = one.raw.modrm.rm == rsp && one.raw.sib.base == rsp && one.raw.rex.B == 0;
  return (one.attributes & ZYDIS_ATTRIB_HAS_MODRM) != 0 && one.raw.modrm.mod != register_operand
         && one.mnemonic != ZYDIS_MNEMONIC_LEA && one.mnemonic != ZYDIS_MNEMONIC_NOP && !uses_stack
         && (one.attributes & ZYDIS_ATTRIB_HAS_SEGMENT_FS) == 0;
}

// A breakpoint within an instruction would look like a crash of the program. So a function counts
// only if its instructions end exactly where it does. Returns whether they do.
bool add_candidates(std::string_view code, word begin, std::vector<word>& all) {
  const std::size_t before = all.size();
  ZydisDecodedInstruction next{};
  for (std::size_t at = 0; at < code.size(); at += next.length) {
    if (!instruction_decoder::get().decode(code.substr(at), next)) {
      all.resize(before);
      return false;
    }
    if (next.mnemonic == ZYDIS_MNEMONIC_CALL || may_access_shared_data(next))
      all.push_back(begin + static_cast<word>(at));
  }
  return true;
}

}  // namespace

const std::vector<word>& code_file::candidates() {
  if (candidates_) return *candidates_;
  std::vector<word> all;
  const known_functions known = functions_in(file_);
  const std::vector<function_range>& functions = known.ranges;
  code_bytes_ = known.code_bytes;
  std::size_t undecodable = 0;
  for (const auto& [begin, end] : functions) {
    if (add_candidates(file_.read(begin, end - begin), begin, all)) {
      decoded_bytes_ += end - begin;
    } else {
      ++undecodable;
    }
  }
  // If the table was misread, many ranges that begin within an instruction still decode by chance.
  if (undecodable > functions.size() / 20 + 1) all.clear();
  std::ranges::sort(all);
  return candidates_.emplace(std::move(all));
}

// A small file consists mostly of the linker's code, which no table describes.
bool code_file::has_too_few_candidates() {
  constexpr word undescribed_max = page_bytes;
  if (candidates().empty()) return true;
  return 10 * decoded_bytes_ + undescribed_max < code_bytes_;
}

instruction_facts code_file::facts_at(word offset, user_regs_struct registers) const {
  constexpr word largest_frame = 4 * page_bytes;
  ZydisDecodedInstruction one{};
  instruction_decoder::operands operands{};
  if (!instruction_decoder::get().decode(
          file_.read(offset, ZYDIS_MAX_INSTRUCTION_LENGTH), one, operands))
    return {};
  if (one.mnemonic == ZYDIS_MNEMONIC_CALL) return {.calls = true};
  const auto value_of = [&](ZydisRegister name) -> address {
    if (name == ZYDIS_REGISTER_RIP) return static_cast<address>(registers.rip + one.length);
    if (name < ZYDIS_REGISTER_RAX || name > ZYDIS_REGISTER_R15) return 0;
    return static_cast<address>(general_register(registers, to_size(name - ZYDIS_REGISTER_RAX)));
  };
  for (const ZydisDecodedOperand& each : std::span{operands}.first(one.operand_count_visible)) {
    // A jump through a table or to another library reads only what never changes.
    if (each.type != ZYDIS_OPERAND_TYPE_MEMORY || one.mnemonic == ZYDIS_MNEMONIC_JMP) continue;
    const auto sum = static_cast<std::uint64_t>(value_of(each.mem.base))
                     + static_cast<std::uint64_t>(value_of(each.mem.index)) * each.mem.scale
                     + static_cast<std::uint64_t>(each.mem.disp.value);
    const bool is_atomic =
        (one.attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0 || one.mnemonic == ZYDIS_MNEMONIC_XCHG;
    if (!is_atomic && sum - registers.rsp + page_bytes < largest_frame) return {};
    return {false, is_atomic, static_cast<address>(sum)};
  }
  return {};
}

}  // namespace atomix::guest

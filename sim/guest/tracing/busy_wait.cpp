// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/busy_wait.hpp"

#include "sim/guest/tracing/decoder.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

using old_bytes = std::map<address, char>;

bool is_general(ZydisRegister name) {
  return name >= ZYDIS_REGISTER_RAX && name <= ZYDIS_REGISTER_R15;
}

// Adds the bytes that the next instruction may change, and returns that instruction. Returns
// nothing if its changes are not known.
std::optional<ZydisMnemonic> note_writes(tracee& guest, old_bytes& before) {
  user_regs_struct& r = guest.registers();
  ZydisDecodedInstruction next{};
  instruction_decoder::operands operands{};
  const std::string code = guest.read_some(static_cast<address>(r.rip), 15);
  if (!instruction_decoder::get().decode(code, next, operands)) return std::nullopt;
  // The flags that `pushf` stores would show the single steps.
  if (next.mnemonic == ZYDIS_MNEMONIC_SYSCALL || next.mnemonic == ZYDIS_MNEMONIC_PUSHFQ
      || next.meta.category == ZYDIS_CATEGORY_INTERRUPT)
    return std::nullopt;
  const auto value_of = [&](ZydisRegister name) {
    if (is_general(name)) return general_register(r, to_size(name - ZYDIS_REGISTER_RAX));
    return name == ZYDIS_REGISTER_RIP ? r.rip + next.length : 0;
  };
  for (const ZydisDecodedOperand& each : std::span{operands}.first(next.operand_count)) {
    if (each.type != ZYDIS_OPERAND_TYPE_MEMORY
        || (each.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) == 0)
      continue;
    if (next.address_width != 64 || each.mem.segment == ZYDIS_REGISTER_GS) return std::nullopt;
    const bool is_push =
        each.visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN && each.mem.base == ZYDIS_REGISTER_RSP;
    const auto start = (each.mem.segment == ZYDIS_REGISTER_FS ? r.fs_base : 0)
                       + value_of(each.mem.base) + value_of(each.mem.index) * each.mem.scale;
    address at = static_cast<address>(start) + (is_push ? -8 : each.mem.disp.value);
    for (const char byte : guest.read_some(at, each.size / 8))
      before.try_emplace(at++, byte);
  }
  return next.mnemonic;
}

bool are_unchanged(const tracee& guest, const old_bytes& before) {
  return std::ranges::all_of(before, [&guest](const auto& old) {
    return guest.read_some(old.first, 1) == std::string(1, old.second);
  });
}

std::string state_of(tracee& guest) {
  return std::string{bytes_of(guest.registers())};
}

// Returns the position at which the smallest rotation of the round begins.
std::size_t first_of(const std::vector<std::string>& round) {
  const std::size_t size = round.size();
  std::size_t best = 0;
  for (std::size_t start = 1; start < size; ++start) {
    std::size_t same = 0;
    while (same + 1 < size && round[(start + same) % size] == round[(best + same) % size])
      ++same;
    if (round[(start + same) % size] < round[(best + same) % size]) best = start;
  }
  return best;
}

}  // namespace

bool stop_in_busy_wait(tracee& guest) {
  constexpr std::size_t longest_round = 2'000;
  old_bytes before;
  // After one step, the registers have no trace of the timer's interrupt.
  if (!note_writes(guest, before) || !guest.step()) return false;
  before.clear();
  const user_fpregs_struct vectors = guest.vector_registers();
  std::vector<std::string> round{state_of(guest)};
  while (round.size() < longest_round && note_writes(guest, before) && guest.step()) {
    if (state_of(guest) == round.front() && are_unchanged(guest, before)
        && bytes_of(guest.vector_registers()) == bytes_of(vectors)) {
      bool has_stepped = true;
      for (std::size_t left = first_of(round); left > 0; --left)
        has_stepped = has_stepped && guest.step();
      return has_stepped;
    }
    round.push_back(state_of(guest));
  }
  return false;
}

// A failed attempt is a `pause`, or an atomic exchange that leaves the memory as it was.
bool spins_at_lock(tracee& guest) {
  constexpr int steps = 400;
  constexpr int attempts_min = 8;
  constexpr std::array exchanges{ZYDIS_MNEMONIC_XCHG, ZYDIS_MNEMONIC_CMPXCHG, ZYDIS_MNEMONIC_BTS};
  int failed_attempts = 0;
  for (int step = 0; step < steps; ++step) {
    old_bytes before;
    const std::optional<ZydisMnemonic> next = note_writes(guest, before);
    if (!next || !guest.step()) return false;
    const bool is_exchange = !before.empty() && std::ranges::contains(exchanges, *next);
    if (is_exchange && !are_unchanged(guest, before)) return false;
    if (is_exchange || next == ZYDIS_MNEMONIC_PAUSE) ++failed_attempts;
  }
  return failed_attempts >= attempts_min;
}

}  // namespace atomix::guest

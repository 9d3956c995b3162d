// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/processor.hpp"

#include "sim/guest/tracing/decoder.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

namespace {

constexpr char escape = '\x0f';
constexpr char interrupt = '\xcd';

// Whether the bytes that end at `end` are one of the instructions, and no operand or table.
// A decoder that starts anywhere finds the borders of instructions after a few of them.
bool ends_in_trap(std::string_view code, std::size_t end) {
  constexpr std::size_t run_up = 1024;
  constexpr std::size_t clean_run = 128;
  ZydisDecodedInstruction last{};
  std::size_t at = end - std::min(end, run_up);
  while (at < end) {
    const bool is_valid = instruction_decoder::get().decode(code.substr(at), last);
    if (!is_valid && end - at < clean_run) return false;
    at += is_valid ? last.length : 1U;
  }
  return at == end
         && (last.mnemonic == ZYDIS_MNEMONIC_CPUID || last.mnemonic == ZYDIS_MNEMONIC_RDRAND
             || last.mnemonic == ZYDIS_MNEMONIC_RDSEED);
}

std::vector<word> places_in(std::string_view code) {
  std::vector<word> places;
  for (std::size_t at = 0;
       (at = code.find(escape, at)) < code.size() && at + sizeof(long) <= code.size();
       ++at) {
    const bool is_random =
        code[at + 1] == '\xc7' && static_cast<unsigned char>(code[at + 2]) >= 0xf0;
    if ((is_random || code[at + 1] == '\xa2') && ends_in_trap(code, at + (is_random ? 3 : 2)))
      places.push_back(static_cast<word>(at));
  }
  return places;
}

// A file is searched once in each process of the simulator.
std::vector<word> places_of(const tracee& guest, const region& code) {
  static std::mutex guard;
  static std::map<std::string, std::vector<word>> known;
  std::error_code unknown;
  const auto changed =
      std::filesystem::last_write_time(code.path, unknown).time_since_epoch().count();
  const std::string key =
      absl::StrCat(code.file_id, " ", changed, " ", code.offset, " ", code.end - code.begin);
  const std::lock_guard lock{guard};
  if (unknown || !known.contains(key))
    known[key] = places_in(guest.read_some(code.begin, code.end - code.begin));
  return known[key];
}

// An AMD processor with SSE 4.2, AES and carry-less multiplication, but no AVX.
std::array<std::uint32_t, 4> cpuid_of(std::uint32_t leaf) {
  constexpr std::uint32_t extended = 0x8000'0000;
  static const std::map<std::uint32_t, std::array<std::uint32_t, 4>> leaves{
      {0, {1, 0x6874'7541, 0x444d'4163, 0x6974'6e65}},  // "AuthenticAMD"
      {1, {0x0010'0f42, 0x0001'0800, 0x8298'2203, basic_features}},
      {extended, {extended + 8, 0, 0, 0}},
      {extended + 1, {0, 0, 1, 0x2810'0800}},
      {extended + 5, {0, 0, 0x2008'0140, 0x2008'0140}},  // caches of 32 KiB
      {extended + 6, {0, 0, 0x0200'6140, 0x0040'8140}},  // of 512 KiB and 8 MiB
      {extended + 7, {0, 0, 0, 0x100}},                  // the counter has a constant rate
      {extended + 8, {0x3030, 0, 0, 0}}};
  const auto found = leaves.find(leaf);
  return found == leaves.end() ? std::array<std::uint32_t, 4>{} : found->second;
}

bool draw_random(user_regs_struct& r, std::string_view code, prng& rng) {
  const std::size_t size = code.size();
  const auto take = [&code] {
    const auto first = static_cast<unsigned char>(code.front());
    code.remove_prefix(1);
    return unsigned{first};
  };
  const bool is_short = code.starts_with('\x66') && take() != 0;
  const unsigned rex = !code.empty() && (code.front() & 0xf0) == 0x40 ? take() : 0;
  if (code.size() < 3 || !code.starts_with("\xcd\xc7")) return false;
  code.remove_prefix(2);
  auto& target = general_register(r, (take() & 7U) | (rex & 1U) << 3U);
  const std::uint64_t drawn = rng.next();
  target = (rex & 8U) != 0 ? drawn
           : is_short      ? (target & ~0xffffULL) | (drawn & 0xffffU)
                           : drawn >> 32U;
  constexpr unsigned long long arithmetic_flags = 0x8d5;
  r.eflags = (r.eflags & ~arithmetic_flags) | 1U;  // the carry means success
  r.rip += size - code.size();
  return true;
}

}  // namespace

void patch_code(const tracee& guest, std::optional<address> only_at) {
  for (const region& code : guest.regions()) {
    const bool is_wanted = !only_at || (code.begin <= *only_at && *only_at < code.end);
    if (!is_wanted || code.file_id.empty() || !code.rights.ends_with("xp")) continue;
    for (const word place : places_of(guest, code))
      guest.overwrite_code(code.begin + place, {&interrupt, 1});
  }
}

emulated emulate_instruction(tracee& guest, std::int64_t now_ns, prng& rng) {
  if (guest.fault().si_signo != SIGSEGV || guest.fault().si_code != SI_KERNEL)
    return emulated::nothing;
  user_regs_struct& r = guest.registers();
  const std::string code = guest.read_some(static_cast<address>(r.rip), 5);
  if (const bool with_id = code.starts_with("\x0f\x01\xf9");
      with_id || code.starts_with("\x0f\x31")) {
    r.rax = static_cast<std::uint32_t>(now_ns);
    r.rdx = static_cast<std::uint64_t>(now_ns) >> 32U;
    if (with_id) r.rcx = 0;
    r.rip += with_id ? 3 : 2;
    return emulated::clock;
  }
  if (!code.starts_with("\xcd\xa2"))
    return draw_random(r, code, rng) ? emulated::other : emulated::nothing;
  std::tie(r.rax, r.rbx, r.rcx, r.rdx) =
      std::tuple_cat(cpuid_of(static_cast<std::uint32_t>(r.rax)));
  r.rip += 2;
  return emulated::other;
}

}  // namespace atomix::guest

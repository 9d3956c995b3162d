// SPDX-License-Identifier: Apache-2.0
#include "raft/base/crc32c.hpp"

#include <isa-l/crc.h>

#ifdef __x86_64__
#include <nmmintrin.h>

#include <cstring>
#endif

namespace atomix {
namespace {

#ifdef __x86_64__

// Headers of frames and records are a few dozen bytes. The processor's own instruction takes 5 ns
// for them; ISA-L is faster from some 300 bytes on, and takes 20 ns to begin.
constexpr std::size_t short_bytes = 256;

bool has_instruction() {
  static const bool has = __builtin_cpu_supports("sse4.2") != 0;
  return has;
}

/// Takes and returns the CRC register without the customary inversions.
__attribute__((target("sse4.2"))) std::uint32_t of_few(
    std::string_view bytes, std::uint32_t before) {
  std::uint64_t sum = before;
  const char* at = bytes.data();
  const char* const end = at + bytes.size();
  for (; end - at >= 8; at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    sum = _mm_crc32_u64(sum, word);
  }
  auto rest = static_cast<std::uint32_t>(sum);
  for (; at != end; ++at)
    rest = _mm_crc32_u8(rest, static_cast<unsigned char>(*at));
  return rest;
}

#endif

}  // namespace

std::uint32_t crc32c(std::string_view bytes, std::uint32_t before) {
#ifdef __x86_64__
  if (bytes.size() < short_bytes && has_instruction()) return ~of_few(bytes, ~before);
#endif
  // ISA-L works on the bare register, too, and takes a non-const pointer that it only reads.
  auto* data = reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data()));
  return ~crc32_iscsi(data, static_cast<int>(bytes.size()), ~before);
}

}  // namespace atomix

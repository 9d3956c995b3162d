// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/program_mapping.hpp"

#include <elf.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <vector>

namespace atomix::guest {

namespace {

// For programs that can lie anywhere. Both are near the usual places, as sanitizers expect.
constexpr address place_of_programs = 0x5500'0000'0000;
constexpr address place_of_heaps = 0x5600'0000'0000;

struct segment {
  word protection = 0;
  word offset = 0;
  address begin = 0;
  word file_bytes = 0;
  word bytes = 0;
};

word checked_number(std::uint64_t number) {
  require(number < (std::uint64_t{1} << 46U), ENOEXEC);
  return static_cast<word>(number);
}

Elf64_Ehdr header_of(open_file& program) {
  return plain_from<Elf64_Ehdr>(program.read_at(0, sizeof(Elf64_Ehdr)));
}

std::vector<segment> segments_of(open_file& program, std::uint32_t type) {
  constexpr word entry_bytes = sizeof(Elf64_Phdr);
  const Elf64_Ehdr header = header_of(program);
  const word table = checked_number(header.e_phoff);
  std::vector<segment> found;
  for (word i = 0; i < header.e_phnum; ++i) {
    const auto each = plain_from<Elf64_Phdr>(program.read_at(table + i * entry_bytes, entry_bytes));
    if (each.p_type != type) continue;
    const auto right = [&each](std::uint32_t flag, word protection) {
      return (each.p_flags & flag) == 0 ? 0 : protection;
    };
    found.push_back(
        {right(PF_R, PROT_READ) | right(PF_W, PROT_WRITE) | right(PF_X, PROT_EXEC),
         checked_number(each.p_offset),
         checked_number(each.p_vaddr),
         checked_number(each.p_filesz),
         checked_number(each.p_memsz)});
  }
  return found;
}

// What follows the bytes of the file is zero, also within their last page.
void map_segment(tracee& fresh, open_file& program, const segment& one, word shift) {
  constexpr word fixed = MAP_PRIVATE | MAP_FIXED;
  const word lead = one.begin % page_bytes;
  const address first = shift + one.begin - lead;
  const address end_of_file = one.file_bytes == 0 ? first : first + lead + one.file_bytes;
  const address zeros = whole_pages(end_of_file);
  const address end = whole_pages(first + lead + one.bytes);
  if (one.file_bytes != 0) {
    fresh.map(
        program.memory()->descriptor(),
        false,
        {first, zeros - first, one.protection, fixed, 0, one.offset - lead});
  }
  if (one.bytes > one.file_bytes && zeros > end_of_file && (one.protection & PROT_WRITE) != 0)
    fresh.write(end_of_file, std::string(to_size(zeros - end_of_file), '\0'));
  if (end > zeros)
    fresh.call(SYS_mmap, {zeros, end - zeros, one.protection, fixed | MAP_ANONYMOUS, -1, 0});
}

}  // namespace

std::string path_of_loader(open_file& program) {
  const std::vector<segment> named = segments_of(program, PT_INTERP);
  if (named.empty()) return {};
  const std::string text = program.read_at(named.front().offset, PATH_MAX);
  return text.substr(0, text.find('\0'));
}

address start_of_heap(open_file& program) {
  if (header_of(program).e_type == ET_DYN) return place_of_heaps;
  address end = 0;
  for (const segment& each : segments_of(program, PT_LOAD))
    end = std::max(end, each.begin + each.bytes);
  return whole_pages(end);
}

std::map<word, word> map_program(tracee& fresh, open_file& program, open_file& loader) {
  const Elf64_Ehdr header = header_of(program);
  const std::vector<segment> loads = segments_of(program, PT_LOAD);
  require(!loads.empty() && std::ranges::is_sorted(loads, {}, &segment::begin), ENOEXEC);
  const word shift = header.e_type == ET_DYN ? place_of_programs : 0;
  for (const segment& each : loads) {
    require(each.offset + each.file_bytes <= program.status().size, ENOEXEC);
    // Higher addresses hold the loader, the stack and the shared pages.
    require(each.begin + each.bytes < (word{1} << 36), ENOEXEC);
    map_segment(fresh, program, each, shift);
  }
  const address start_of_file = shift + loads.front().begin - loads.front().offset;
  const std::vector<segment> table = segments_of(program, PT_PHDR);
  const auto entry_of_loader = static_cast<address>(fresh.registers().rip);
  return {
      {AT_PHDR,
       table.empty() ? start_of_file + checked_number(header.e_phoff)
                     : shift + table.front().begin},
      {AT_PHNUM, header.e_phnum},
      {AT_ENTRY, shift + checked_number(header.e_entry)},
      {AT_BASE, entry_of_loader - checked_number(header_of(loader).e_entry)}};
}

}  // namespace atomix::guest

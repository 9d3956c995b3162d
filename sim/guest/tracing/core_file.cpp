// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/core_file.hpp"

#include <absl/strings/str_cat.h>
#include <elf.h>
#include <fcntl.h>
#include <sys/procfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <fstream>
#include <string_view>

namespace atomix::guest {

namespace {

std::string core_note(Elf64_Word type, std::string_view content) {
  std::string note{bytes_of(Elf64_Nhdr{5, static_cast<Elf64_Word>(content.size()), type})};
  note.append("CORE\0\0\0", 8).append(content);
  note.resize((note.size() + 3) / 4 * 4);
  return note;
}

std::string auxiliary_vector_of(const tracee& guest, const std::map<word, word>& overrides) {
  using entry = std::array<word, 2>;
  const std::string real =
      real_file::for_reading(absl::StrCat("/proc/", guest.id_for_debugger(), "/auxv"))
          .read(0, page_bytes);
  std::string vector;
  for (std::size_t at = 0; at < real.size(); at += sizeof(entry)) {
    auto one = plain_from<entry>(std::string_view{real}.substr(at));
    if (const auto found = overrides.find(one.front()); found != overrides.end())
      one.back() = found->second;
    vector += bytes_of(one);
  }
  return vector;
}

std::string core_notes(
    const std::vector<core_thread>& threads,
    const std::vector<region>& regions,
    const std::map<word, word>& auxiliary) {
  std::string notes;
  for (const auto& [id, real] : threads) {
    elf_prstatus status{};
    status.pr_pid = id;
    std::memcpy(&status.pr_reg, &real->registers(), sizeof status.pr_reg);
    notes += core_note(NT_PRSTATUS, bytes_of(status));
    notes += core_note(NT_FPREGSET, bytes_of(real->vector_registers()));
  }
  notes += core_note(NT_AUXV, auxiliary_vector_of(*threads.front().real, auxiliary));
  std::string ranges;
  std::string paths;
  word count = 0;
  for (const region& each : regions) {
    if (each.file_id.empty() || each.path.starts_with("/memfd:")) continue;
    ranges += bytes_of(std::array{each.begin, each.end, each.offset / page_bytes});
    paths += each.path + '\0';
    ++count;
  }
  return notes
         + core_note(
             NT_FILE, std::string{bytes_of(std::array{count, page_bytes})} + ranges + paths);
}

Elf64_Ehdr core_header(std::size_t segments) {
  Elf64_Ehdr header{};
  std::ranges::copy(
      std::array<unsigned char, 7>{ELFMAG0, 'E', 'L', 'F', ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
      header.e_ident);
  header.e_type = ET_CORE;
  header.e_machine = EM_X86_64;
  header.e_version = EV_CURRENT;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = static_cast<Elf64_Half>(segments);
  return header;
}

// A core file holds all secrets of its process, and a stream cannot choose the mode of its file.
void create_for_owner_only(const std::string& path) {
  ::unlink(path.c_str());
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) give_up("write " + path);
  ::close(file);
}

// Pieces that hold only zeros become holes.
void copy_region(const tracee& from, const region& which, std::ofstream& to, word offset) {
  constexpr word piece = 16 * page_bytes;
  for (address at = which.begin; at < which.end; at += piece) {
    const std::string bytes = from.read_some(at, std::min(piece, which.end - at));
    if (bytes.find_first_not_of('\0') != std::string::npos)
      to.seekp(offset + at - which.begin) << bytes;
  }
}

}  // namespace

void write_core_file(
    const std::string& path,
    const std::vector<core_thread>& threads,
    const std::map<word, word>& auxiliary) {
  const tracee& memory = *threads.front().real;
  std::vector<region> regions = memory.regions();
  std::erase_if(regions, [](const region& each) { return each.rights.front() != 'r'; });
  const std::string notes = core_notes(threads, regions, auxiliary);
  std::string head{bytes_of(core_header(regions.size() + 1))};
  const std::size_t after_head = head.size() + (regions.size() + 1) * sizeof(Elf64_Phdr);
  head += bytes_of(Elf64_Phdr{PT_NOTE, 0, after_head, 0, 0, notes.size(), 0, 4});
  create_for_owner_only(path);
  std::ofstream file{path, std::ios::binary};
  word offset = whole_pages(static_cast<word>(after_head + notes.size()));
  for (const region& each : regions) {
    const std::size_t size = to_size(each.end - each.begin);
    const Elf64_Word rights =
        PF_R | (each.rights[1] == 'w' ? PF_W : 0U) | (each.rights[2] == 'x' ? PF_X : 0U);
    head += bytes_of(
        Elf64_Phdr{
            PT_LOAD, rights, to_size(offset), to_size(each.begin), 0, size, size, page_bytes});
    copy_region(memory, each, file, offset);
    offset += each.end - each.begin;
  }
  file.seekp(offset) << '\0';
  if (!(file.seekp(0) << head << notes << std::flush)) give_up("write " + path);
}

}  // namespace atomix::guest

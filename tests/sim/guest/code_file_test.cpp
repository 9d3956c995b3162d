// SPDX-License-Identifier: Apache-2.0
// A breakpoint within an instruction would crash a correct guest, so no candidate may lie there.
#include "sim/guest/tracing/code_file.hpp"

#include <absl/strings/str_cat.h>
#include <elf.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest::code_file_test {
namespace {

constexpr std::uint32_t function_count = 40;
constexpr std::uint32_t function_bytes = 8;
constexpr std::uint64_t start_of_text = sizeof(Elf64_Ehdr);
constexpr std::uint64_t c_code_bytes = 5;
constexpr std::uint64_t start_of_go = start_of_text + c_code_bytes;

// Each function begins with a load. In every other one, a constant has the same bytes as that load.
std::string text_section() {
  std::string text(c_code_bytes, '\x90');
  for (std::uint32_t pair = 0; pair < function_count / 2; ++pair) {
    text += "\x8b\x03\xb8\x8b\x03\x90\x90\xc3";
    text += "\x8b\x03\x90\x90\x90\x90\x90\xc3";
  }
  return text;
}

std::string function_table(std::uint64_t start_in_header) {
  constexpr std::uint64_t version = 0x0801'0000'ffff'fff1;
  std::array<std::uint64_t, 9> header{version, function_count, 0, start_in_header};
  header.back() = sizeof(header);
  std::string table{bytes_of(header)};
  for (std::uint32_t i = 0; i <= function_count; ++i)
    table += bytes_of(std::array<std::uint32_t, 2>{i * function_bytes, 0});
  return table;
}

std::string module_record(std::uint64_t start) {
  std::array<std::uint64_t, 23> fields{};
  fields.back() = start;
  return std::string{bytes_of(fields)};
}

/// Returns an ELF file in which each address equals its offset. The first section holds the code.
std::string elf_with(std::vector<std::pair<std::string, std::string>> sections) {
  std::string names;
  for (const auto& [name, content] : sections)
    names += name + '\0';
  sections.emplace_back("", names);
  std::string contents;
  std::string headers{bytes_of(Elf64_Shdr{})};
  std::size_t name_at = 0;
  for (const auto& [name, content] : sections) {
    Elf64_Shdr section{};
    section.sh_name = static_cast<std::uint32_t>(std::exchange(name_at, name_at + name.size() + 1));
    section.sh_type = name.empty() ? SHT_STRTAB : SHT_PROGBITS;
    section.sh_flags = contents.empty() ? SHF_EXECINSTR : 0;
    section.sh_addr = section.sh_offset = start_of_text + contents.size();
    section.sh_size = content.size();
    headers += bytes_of(section);
    contents += content;
  }
  contents.resize((contents.size() + 7) / 8 * 8);
  Elf64_Ehdr head{};
  std::ranges::copy(
      std::array<unsigned char, 7>{ELFMAG0, 'E', 'L', 'F', ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
      std::begin(head.e_ident));
  head.e_shentsize = sizeof(Elf64_Shdr);
  head.e_shoff = start_of_text + contents.size();
  head.e_shnum = static_cast<std::uint16_t>(sections.size() + 1);
  head.e_shstrndx = static_cast<std::uint16_t>(sections.size());
  return std::string{bytes_of(head)} + contents + headers;
}

code_file code_with(std::vector<std::pair<std::string, std::string>> sections) {
  const real_file file = real_file::in_memory();
  file.write(0, elf_with(std::move(sections)));
  return code_file{absl::StrCat("/proc/self/fd/", file.descriptor())};
}

std::vector<word> candidates_in_go_program(std::uint64_t in_header, std::uint64_t in_module) {
  return code_with({{".text", text_section()},
                    {".gopclntab", function_table(in_header)},
                    {".go.module", module_record(in_module)}})
      .candidates();
}

TEST(code_file, finds_the_go_code_behind_c_code_in_old_and_new_programs) {
  std::vector<word> loads(function_count);
  for (std::size_t i = 0; i < loads.size(); ++i)
    loads[i] = static_cast<word>(start_of_go + i * function_bytes);
  EXPECT_EQ(candidates_in_go_program(start_of_go, 0), loads);
  EXPECT_EQ(candidates_in_go_program(0, start_of_go), loads);
}

TEST(code_file, finds_the_table_of_go_among_other_data_in_a_pie) {
  const std::string other(32, '\xff');
  const std::vector<word> loads = candidates_in_go_program(start_of_go, 0);
  EXPECT_EQ(
      code_with({{".text", text_section()}, {".data.rel.ro", other + function_table(start_of_go)}})
          .candidates(),
      loads);
  // Here the loader writes the start of the code into the fourth field of the table.
  const Elf64_Rela relocation{
      start_of_text + text_section().size() + other.size() + 24, R_X86_64_RELATIVE, start_of_go};
  EXPECT_EQ(
      code_with({{".text", text_section()},
                 {".data.rel.ro", other + function_table(0)},
                 {".rela.dyn", std::string{bytes_of(relocation)}}})
          .candidates(),
      loads);
}

TEST(code_file, has_too_few_candidates_if_most_of_its_code_is_unknown) {
  const auto with_unknown = [](std::size_t bytes) {
    return code_with(
        {{".text", text_section() + std::string(bytes, '\x90')},
         {".gopclntab", function_table(start_of_go)}});
  };
  EXPECT_FALSE(with_unknown(1'000).has_too_few_candidates());
  EXPECT_THAT(with_unknown(10'000).candidates(), ::testing::SizeIs(function_count));
  EXPECT_TRUE(with_unknown(10'000).has_too_few_candidates());
  EXPECT_TRUE(code_with({{".text", text_section()}}).has_too_few_candidates());
}

// An entry of .eh_frame. `back` is the distance to its common entry, or 0 if it is one.
std::string unwind_entry(std::uint32_t back, const std::string& fields) {
  const std::array head{static_cast<std::uint32_t>(sizeof(back) + fields.size()), back};
  return std::string{bytes_of(head)} + fields;
}

// Compilers write other addresses than relative ones of 4 bytes for large or fixed programs.
TEST(code_file, finds_a_function_whose_unwind_entry_has_an_absolute_address) {
  using namespace std::string_literals;
  // Version 1, the letters, two factors, the return register, and the encoding: 8 plain bytes.
  const std::string common = unwind_entry(0, "\x01zR\0\x01\x78\x10\x01\x04"s);
  const std::array<std::uint64_t, 2> range{start_of_go, function_bytes};
  const std::string function = unwind_entry(
      static_cast<std::uint32_t>(common.size() + 4), std::string{bytes_of(range)} + '\0');
  code_file code = code_with({{".text", text_section()}, {".eh_frame", common + function}});
  EXPECT_THAT(code.candidates(), ::testing::ElementsAre(static_cast<word>(start_of_go)));
}

TEST(code_file, uses_no_table_that_does_not_fit_the_code) {
  EXPECT_THAT(candidates_in_go_program(0, 0), ::testing::IsEmpty());
}

}  // namespace
}  // namespace atomix::guest::code_file_test

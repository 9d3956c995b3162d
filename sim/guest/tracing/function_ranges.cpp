// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/function_ranges.hpp"

#include "sim/guest/tracing/loaded_library.hpp"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <gelf.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

/// What lies beyond the end reads as zero.
template <class Plain>
Plain at_offset(std::string_view bytes, std::uint64_t offset) {
  return plain_from<Plain>(bytes.substr(std::min<std::uint64_t>(offset, bytes.size())));
}

const loaded_library& libelf() {
  static const loaded_library library{"libelf.so.1"};
  return library;
}

/// A file that libelf cannot read has no sections.
class elf_file {
 public:
  struct section {
    std::string_view name;
    GElf_Shdr header{};
    Elf_Scn* handle = nullptr;
  };

  explicit elf_file(const real_file& file) {
    ATOMIX_LOADED(libelf(), elf_version)(EV_CURRENT);
    elf_.reset(ATOMIX_LOADED(libelf(), elf_begin)(file.descriptor(), ELF_C_READ, nullptr));
    std::size_t names = 0;
    if (ATOMIX_LOADED(libelf(), elf_getshdrstrndx)(elf_.get(), &names) != 0) return;
    const auto next = ATOMIX_LOADED(libelf(), elf_nextscn);
    for (Elf_Scn* each = next(elf_.get(), nullptr); each != nullptr;
         each = next(elf_.get(), each)) {
      GElf_Shdr header{};
      if (ATOMIX_LOADED(libelf(), gelf_getshdr)(each, &header) == nullptr) continue;
      const char* const name =
          ATOMIX_LOADED(libelf(), elf_strptr)(elf_.get(), names, header.sh_name);
      if (name != nullptr) sections_.push_back({name, header, each});
    }
  }

  /// Returns an empty section if no name has that end.
  [[nodiscard]] section find(std::string_view end_of_name) const {
    const auto found = std::ranges::find_if(
        sections_, [end_of_name](const section& each) { return each.name.ends_with(end_of_name); });
    return found == sections_.end() ? section{} : *found;
  }
  /// Returns null if the file does not hold the section's bytes. They live as long as this object.
  [[nodiscard]] static Elf_Data* data_of(const section& one) {
    Elf_Data* const data = ATOMIX_LOADED(libelf(), elf_rawdata)(one.handle, nullptr);
    return data == nullptr || data->d_buf == nullptr ? nullptr : data;
  }
  [[nodiscard]] std::string_view content_of(std::string_view end_of_name) const {
    const Elf_Data* const data = data_of(find(end_of_name));
    if (data == nullptr) return {};
    return {static_cast<const char*>(data->d_buf), data->d_size};
  }
  [[nodiscard]] word code_bytes() const {
    std::uint64_t sum = 0;
    for (const section& each : sections_)
      if ((each.header.sh_flags & SHF_EXECINSTR) != 0) sum += each.header.sh_size;
    return static_cast<word>(sum);
  }
  [[nodiscard]] const unsigned char* identification() const {
    return reinterpret_cast<const unsigned char*>(
        ATOMIX_LOADED(libelf(), elf_getident)(elf_.get(), nullptr));
  }
  /// Adds the function between these addresses, if it lies in a section of code.
  void add(std::uint64_t begin, std::uint64_t end, std::vector<function_range>& all) const {
    // The caller reads each range into memory, so a damaged header must not make one huge.
    constexpr std::uint64_t largest = std::uint64_t{1} << 30U;
    for (const section& one : sections_) {
      const GElf_Shdr& each = one.header;
      const bool is_inside =
          each.sh_addr <= begin && begin < end && end - each.sh_addr <= each.sh_size;
      const bool is_small = each.sh_offset < 4 * largest && each.sh_size < largest;
      if ((each.sh_flags & SHF_EXECINSTR) == 0 || !is_inside || !is_small) continue;
      const std::uint64_t shift = each.sh_offset - each.sh_addr;
      return all.push_back({static_cast<word>(begin + shift), static_cast<word>(end + shift)});
    }
  }

 private:
  std::unique_ptr<Elf, decltype(&elf_end)> elf_{nullptr, ATOMIX_LOADED(libelf(), elf_end)};
  std::vector<section> sections_;
};

// libdw splits .eh_frame into entries, but has no call that lists their addresses. Those have one
// of the encodings DW_EH_PE_* (Linux Standard Base, "Exception Frames").

std::string_view bytes_between(const std::uint8_t* begin, const std::uint8_t* end) {
  return {reinterpret_cast<const char*>(begin), static_cast<std::size_t>(end - begin)};
}

template <class Number>
std::optional<std::uint64_t> take_number(std::string_view& bytes) {
  if (bytes.size() < sizeof(Number)) return std::nullopt;
  const auto number = plain_from<Number>(bytes);
  bytes.remove_prefix(sizeof(Number));
  return static_cast<std::uint64_t>(number);
}

std::optional<std::uint64_t> take_encoded(std::string_view& bytes, std::uint64_t encoding) {
  constexpr std::uint64_t format_bits = 0x0f;
  switch (encoding & format_bits) {
    case DW_EH_PE_udata4:
      return take_number<std::uint32_t>(bytes);
    case DW_EH_PE_sdata4:
      return take_number<std::int32_t>(bytes);
    case DW_EH_PE_absptr:
    case DW_EH_PE_udata8:
    case DW_EH_PE_sdata8:
      return take_number<std::uint64_t>(bytes);
    default:
      return std::nullopt;
  }
}

// Returns nothing for a signal frame ("S"), which begins one byte before its code.
std::optional<std::uint64_t> encoding_of_addresses(const Dwarf_CIE& common) {
  const std::string_view letters = common.augmentation;
  if (letters.contains('S')) return std::nullopt;
  std::string_view data = bytes_between(
      common.augmentation_data, common.augmentation_data + common.augmentation_data_size);
  for (const char letter : letters.substr(letters.starts_with('z') ? 1 : 0)) {
    // The data of each known letter begins with an encoding. That of "P" goes on with an address.
    const std::optional<std::uint64_t> encoding = take_number<std::uint8_t>(data);
    if (!encoding || letter == 'R') return encoding;
    if (letter != 'L' && (letter != 'P' || !take_encoded(data, *encoding))) return std::nullopt;
  }
  return DW_EH_PE_absptr;
}

// `place` is the address of `fields`, which begin with the function's address and its size.
void add_described_function(
    const elf_file& file,
    std::string_view fields,
    std::uint64_t place,
    std::uint64_t encoding,
    std::vector<function_range>& all) {
  constexpr std::uint64_t base_bits = 0xf0;
  const std::uint64_t base = encoding & base_bits;
  const std::optional<std::uint64_t> start = take_encoded(fields, encoding);
  const std::optional<std::uint64_t> size = take_encoded(fields, encoding);
  if (!start || !size || (base != DW_EH_PE_absptr && base != DW_EH_PE_pcrel)) return;
  const std::uint64_t begin = *start + (base == DW_EH_PE_pcrel ? place : 0);
  file.add(begin, begin + *size, all);
}

void add_unwind_entries(const elf_file& file, std::vector<function_range>& all) {
  static const loaded_library libdw{"libdw.so.1"};
  const auto next_entry = ATOMIX_LOADED(libdw, dwarf_next_cfi);
  const elf_file::section frames = file.find(".eh_frame");
  Elf_Data* const data = elf_file::data_of(frames);
  if (data == nullptr) return;
  const unsigned char* const identification = file.identification();
  std::map<Dwarf_Off, std::optional<std::uint64_t>> encodings;  // by the offset of a common entry
  for (Dwarf_Off at = 0, next = 0; at < data->d_size; at = next) {
    Dwarf_CFI_Entry entry{};
    const int result = next_entry(identification, data, true, at, &next, &entry);
    // After an entry that it cannot read, libdw goes on if it knows where the next one begins.
    if (result > 0 || next <= at) return;
    if (result < 0) continue;
    if (dwarf_cfi_cie_p(&entry)) {
      encodings[at] = encoding_of_addresses(entry.cie);
    } else if (const std::optional<std::uint64_t> encoding = encodings[entry.fde.CIE_pointer]) {
      const auto offset = entry.fde.start - static_cast<const std::uint8_t*>(data->d_buf);
      const std::uint64_t place = frames.header.sh_addr + static_cast<std::uint64_t>(offset);
      add_described_function(
          file, bytes_between(entry.fde.start, entry.fde.end), place, *encoding, all);
    }
  }
}

constexpr std::uint32_t since_1_2 = 0xffff'fffb;
constexpr std::uint32_t since_1_16 = 0xffff'fffa;
constexpr std::uint32_t since_1_18 = 0xffff'fff0;
constexpr std::uint32_t since_1_20 = 0xffff'fff1;

struct go_table {
  std::string_view bytes;  ///< may go on after its end
  std::uint64_t place = 0;
};

// With cgo and PIE, the linker of C merges the table into another section, up to Go 1.25.
go_table find_go_table(const elf_file& file) {
  constexpr std::uint32_t for_x86_64 = 0x0801'0000;  // two zeros, the unit of code, that of data
  constexpr std::array versions{since_1_2, since_1_16, since_1_18, since_1_20};
  for (const char* name : {".gopclntab", ".data.rel.ro"}) {
    const std::string_view bytes = file.content_of(name);
    for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) {
      const auto [version, sizes] = at_offset<std::array<std::uint32_t, 2>>(bytes, at);
      if (sizes == for_x86_64 && std::ranges::contains(versions, version))
        return {bytes.substr(at), file.find(name).header.sh_addr + at};
    }
  }
  return {};
}

// Some linkers leave an address in a PIE zero, for the loader to fill in. Returns 0 if it does not.
std::uint64_t relocated_address_at(const elf_file& file, std::uint64_t place) {
  const std::string_view all = file.content_of(".rela.dyn");
  for (std::size_t at = 0; at < all.size(); at += sizeof(Elf64_Rela)) {
    const auto each = at_offset<Elf64_Rela>(all, at);
    if (each.r_offset == place && each.r_info == R_X86_64_RELATIVE)
      return static_cast<std::uint64_t>(each.r_addend);
  }
  return 0;
}

// Returns the address that the offsets in Go's table count from. With cgo, C code precedes it.
// Up to Go 1.25 the table's header has this address, and later only the record of the module.
std::uint64_t start_of_go_code(const elf_file& file, const go_table& table) {
  constexpr std::uint64_t offset_in_header = 24;
  constexpr std::uint64_t offset_in_module = 176;
  const std::uint64_t module = file.find(".go.module").header.sh_addr;
  for (const std::uint64_t start :
       {at_offset<std::uint64_t>(table.bytes, offset_in_header),
        relocated_address_at(file, table.place + offset_in_header),
        at_offset<std::uint64_t>(file.content_of(".go.module"), offset_in_module),
        relocated_address_at(file, module + offset_in_module)})
    if (start != 0) return start;
  return file.find(".text").header.sh_addr;
}

// The table has a pair for each function, which begins with its address, and then the last end.
void add_go_functions(const elf_file& file, std::vector<function_range>& all) {
  const go_table found = find_go_table(file);
  const std::string_view table = found.bytes;
  if (table.empty()) return;
  const auto header = [table](std::uint64_t field) {
    return at_offset<std::uint64_t>(table, 8 * field);
  };
  const auto version = at_offset<std::uint32_t>(table, 0);
  const std::uint64_t base = start_of_go_code(file, found);
  const auto address_of = [&](std::uint64_t function) {
    if (version == since_1_2) return at_offset<std::uint64_t>(table, 16 + 16 * function);
    if (version == since_1_16) return at_offset<std::uint64_t>(table, header(7) + 16 * function);
    return base + at_offset<std::uint32_t>(table, header(8) + 8 * function);
  };
  for (std::uint64_t i = 0; i < std::min<std::uint64_t>(header(1), table.size() / 8); ++i)
    file.add(address_of(i), address_of(i + 1), all);
}

}  // namespace

known_functions functions_in(const real_file& file) {
  const elf_file elf{file};
  std::vector<function_range> all;
  add_unwind_entries(elf, all);
  add_go_functions(elf, all);
  return {std::move(all), elf.code_bytes()};
}

}  // namespace atomix::guest

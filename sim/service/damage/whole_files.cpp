// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/whole_files.hpp"

#include "sim/service/damage/log_damage.hpp"
#include "sim/world/disk/pages.hpp"

#include "raft/base/check.hpp"
#include "raft/storage/files/little_endian.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstdint>
#include <set>

namespace atomix::sim {

std::string data_path(const std::string& name) {
  return absl::StrCat(data_directory, "/", name);
}

std::vector<std::string> data_files(disk& media) {
  return media.list(data_directory).value_or(std::vector<std::string>{});
}

std::string read_data_file(disk& media, const std::string& name) {
  const auto file = media.open(data_path(name), raft::open_mode::existing);
  return file.ok() ? (*file)->read(0, std::size_t{1} << 30U).value_or("") : "";
}

std::string segment_before(disk& media, index_t index) {
  std::set<std::uint64_t> segments;
  for (const std::string& name : data_files(media))
    if (const auto sequence = raft::sequence_of(name)) segments.insert(*sequence);
  if (segments.size() < 2) return {};
  const std::string next = data_path(raft::segment_name(*std::next(segments.begin())));
  const auto file = media.open(next, raft::open_mode::existing);
  if (!file.ok()) return {};
  const auto header =
      raft::decode_segment_header((*file)->read(0, raft::segment_header_bytes).value_or(""));
  return header && header->first_index <= index ? raft::segment_name(*segments.begin()) : "";
}

void write_data_file(disk& media, const std::string& name, std::string_view bytes) {
  media.remove(data_path(name)).IgnoreError();
  const auto file = media.open(data_path(name), raft::open_mode::create);
  ATOMIX_CHECK(file.ok() && (*file)->write(0, bytes).ok(), "a healthy disk can be written to");
}

std::string random_bytes(prng& rng, std::size_t size) {
  constexpr std::size_t word = sizeof(std::uint64_t);
  std::string bytes(size + word, '\0');
  for (std::size_t at = 0; at < size; at += word)
    raft::put(bytes.data() + at, rng.next());
  bytes.resize(size);
  return bytes;
}

std::string alter_bytes(std::string& bytes, std::size_t end, prng& rng) {
  constexpr std::size_t sector = pages::sector_bytes;
  // Favour the header: it is short, but most of the checks concern it.
  const std::size_t at = rng.below(rng.chance(1, 4) ? std::min<std::size_t>(end, 176) : end);
  if (rng.chance(2, 3)) {
    bytes[at] = static_cast<char>(static_cast<unsigned char>(bytes[at]) ^ (1U << rng.below(8)));
    return absl::StrCat("a flipped bit at offset ", at);
  }
  const std::size_t begin = at / sector * sector;
  const std::size_t size = std::min(sector, end - begin);
  std::string other;
  if (rng.chance(1, 2)) other = bytes.substr(rng.below(end) / sector * sector, size);
  other.resize(size);
  bytes.replace(begin, size, other);
  return absl::StrCat("an overwritten sector at offset ", begin);
}

}  // namespace atomix::sim

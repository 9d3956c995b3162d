// SPDX-License-Identifier: Apache-2.0
#include "resources/store/packed_entries.hpp"

#include <google/protobuf/io/coded_stream.h>

namespace atomix::resources::store {
namespace {

using google::protobuf::io::CodedInputStream;
using google::protobuf::io::CodedOutputStream;

constexpr std::uint8_t packed_entry_tag = proto::RangeResult::kKvsFieldNumber << 3U | 2U;

// `use` gets the bytes of each entry, and returns false if they are malformed.
bool split_entries(std::string_view packed, absl::FunctionRef<bool(std::string_view)> use) {
  CodedInputStream input{
      reinterpret_cast<const std::uint8_t*>(packed.data()), static_cast<int>(packed.size())};
  while (input.ReadTag() == packed_entry_tag) {
    int size = 0;
    if (!input.ReadVarintSizeAsInt(&size)) return false;
    const std::string_view rest = packed.substr(static_cast<std::size_t>(input.CurrentPosition()));
    if (!input.Skip(size) || !use(rest.substr(0, static_cast<std::size_t>(size)))) return false;
  }
  return input.ConsumedEntireMessage();
}

bool parse_entry(std::string_view bytes, proto::Entry& into) {
  return into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

}  // namespace

void pack_entry(const proto::Entry& entry, std::string& packed) {
  const auto size = static_cast<std::uint32_t>(entry.ByteSizeLong());
  const std::size_t before = packed.size();
  packed.resize(before + 1 + CodedOutputStream::VarintSize32(size) + size);
  auto* const at = reinterpret_cast<std::uint8_t*>(&packed[before]);
  *at = packed_entry_tag;
  static_cast<void>(
      entry.SerializeWithCachedSizesToArray(CodedOutputStream::WriteVarint32ToArray(size, at + 1)));
}

bool unpack_entries(std::string_view packed, absl::FunctionRef<void(proto::Entry&)> use) {
  proto::Entry entry;
  return split_entries(packed, [&](std::string_view bytes) {
    if (!parse_entry(bytes, entry)) return false;
    use(entry);
    return true;
  });
}

std::string last_key_in(std::string_view packed) {
  std::string_view last;
  const auto keep = [&last](std::string_view bytes) {
    last = bytes;
    return true;
  };
  proto::Entry entry;
  return split_entries(packed, keep) && parse_entry(last, entry) ? entry.key() : std::string{};
}

}  // namespace atomix::resources::store

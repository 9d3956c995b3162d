// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/replica_setup.hpp"

#include <absl/strings/str_format.h>

namespace atomix::actors {

std::string uuid_of(std::uint64_t a, std::uint64_t b) {
  return absl::StrFormat(
      "%08x-%04x-4%03x-%04x-%012x",
      a >> 32U,
      (a >> 16U) & 0xffffU,
      a & 0xfffU,
      0x8000U | (b >> 50U),
      b & 0xffffffffffffULL);
}

node_id id_of(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;  // FNV-1a: the same on every host
  for (const char c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  return node_id{hash == 0 ? 1 : hash};
}

}  // namespace atomix::actors

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"

#include <charconv>

namespace atomix::sim {

checker::value edn_of_bytes(std::string_view bytes) {
  std::int64_t n = 0;
  const char* const end = bytes.data() + bytes.size();
  const auto read = std::from_chars(bytes.data(), end, n);
  const bool plain = read.ec == std::errc{} && read.ptr == end && std::to_string(n) == bytes;
  return plain ? checker::value{n} : checker::value{std::string(bytes)};
}

}  // namespace atomix::sim

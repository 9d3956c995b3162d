// SPDX-License-Identifier: Apache-2.0
#include "actors/base/session_label.hpp"

#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace atomix {

std::string default_label() {
  constexpr std::size_t part_bytes_max = 80;
  std::array<char, 256> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host = {};
  return absl::StrCat(
      std::string{program_invocation_short_name}.substr(0, part_bytes_max),
      "@",
      std::string{host.data()}.substr(0, part_bytes_max),
      ":",
      ::getpid());
}

}  // namespace atomix

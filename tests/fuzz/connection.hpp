// SPDX-License-Identifier: Apache-2.0
/// \file What a connection brings, made of whatever bytes.
#pragma once

#include "net/frame.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/fuzz/target.hpp"

namespace atomix::fuzz {

/// The frames in `bytes`, whatever their checksums and lengths say: few that a fuzzer makes up
/// would be read any further. Those of types that do not exist are left out.
inline std::vector<net::frame> frames_in(std::string_view bytes) {
  std::vector<net::frame> frames;
  while (bytes.size() >= net::frame_header_bytes) {
    std::size_t length = 0;
    for (std::size_t i = 4; i-- > 0;)
      length = length << 8U | static_cast<std::uint8_t>(bytes[i]);
    const auto type = static_cast<net::frame_type>(bytes[4]);
    const std::string_view payload = bytes.substr(net::frame_header_bytes, length);
    bytes.remove_prefix(net::frame_header_bytes + payload.size());
    std::string repaired;
    net::append_frame(repaired, type, payload);
    (void)net::frame_parser{}.push(repaired, frames);
  }
  return frames;
}

}  // namespace atomix::fuzz

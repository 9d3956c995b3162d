// SPDX-License-Identifier: Apache-2.0
/// \file Pipes.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <cstdint>
#include <memory>

namespace atomix::guest {

struct pipe_ends {
  std::shared_ptr<open_file> reader;
  std::shared_ptr<open_file> writer;
};

inline constexpr word pipe_capacity = 16 * page_bytes;

/// A write throws EPIPE once the reader is gone.
[[nodiscard]] pipe_ends make_pipe(int flags, std::uint64_t number);

}  // namespace atomix::guest

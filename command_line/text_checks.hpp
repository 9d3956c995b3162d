// SPDX-License-Identifier: Apache-2.0
/// \file Checks of single arguments, which need no cluster. This header does not include CLI11.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

namespace atomix {

/// Returns what is wrong with an argument; empty if nothing is.
using text_check = std::function<std::string(const std::string&)>;

namespace must_be {

[[nodiscard]] text_check number(std::uint64_t least, std::uint64_t most);
[[nodiscard]] text_check positive_duration(
    std::chrono::milliseconds most = std::chrono::milliseconds::max());
[[nodiscard]] text_check positive_size();
[[nodiscard]] text_check not_empty();
/// Accepts up to `most` arbitrary bytes.
[[nodiscard]] text_check bytes(std::size_t most);
/// Accepts up to `bytes_max` bytes of UTF-8.
[[nodiscard]] text_check text(std::size_t bytes_max);

}  // namespace must_be
}  // namespace atomix

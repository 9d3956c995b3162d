// SPDX-License-Identifier: Apache-2.0
/// \file The kinds of test commands. The start of a command's name says which one it is.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

enum class test_kind : std::uint8_t {
  first,
  parallel_driver,
  serial_driver,
  singleton_driver,
  anytime,
  eventually,
  finally,
};
/// In the order of `test_kind`.
inline constexpr std::array prefixes_of_tests{
    "first_",
    "parallel_driver_",
    "serial_driver_",
    "singleton_driver_",
    "anytime_",
    "eventually_",
    "finally_"};

[[nodiscard]] inline std::optional<test_kind> kind_of_test(std::string_view path) {
  for (std::size_t i = 0; i < prefixes_of_tests.size(); ++i) {
    if (path.substr(path.rfind('/') + 1).starts_with(prefixes_of_tests.at(i)))
      return static_cast<test_kind>(i);
  }
  return std::nullopt;
}

/// Returns "TEMPLATE/COMMAND".
[[nodiscard]] inline std::string name_of_test(const std::string& path) {
  return path.substr(path.rfind('/', path.rfind('/') - 1) + 1);
}

}  // namespace atomix::guest
